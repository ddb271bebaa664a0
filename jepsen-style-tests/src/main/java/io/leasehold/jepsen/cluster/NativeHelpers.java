package io.leasehold.jepsen.cluster;

import io.leasehold.harness.HarnessException;
import io.leasehold.harness.HostPrograms;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Compiles the small C helpers for fault injection on the machine of the run. */
public final class NativeHelpers {
  private static final String SHIM = "faultshim";
  private static final String WIRE = "wire";

  private NativeHelpers() {}

  /** Returns a one-line reason why this is unavailable on this machine; null if it is available. */
  public static @Nullable String reasonMissing() {
    if (!System.getProperty("os.name").toLowerCase(Locale.ROOT).contains("linux")) {
      return "to move wall clocks, and to hinder syncs and packets, needs Linux";
    }
    try {
      HostPrograms.Ended ended =
          HostPrograms.attempt(
              "#include <dlfcn.h>\n", "gcc", "-E", "-x", "c", "-o", "/dev/null", "-");
      return ended.exitCode() == 0 ? null : "gcc finds no headers (Debian package libc6-dev)";
    } catch (HarnessException e) {
      return "to move wall clocks, and to hinder syncs and packets, needs gcc (Debian package gcc)";
    }
  }

  /** Returns the library that is preloaded into members, built in a directory. */
  public static Path shim(Path directory) {
    Path library = directory.resolve(SHIM + ".so");
    compile(SHIM, directory, "-shared", "-fPIC", "-o", library.toString());
    return library;
  }

  /** Returns the program that delays packets, built in a directory. */
  static Path wire(Path directory) {
    Path program = directory.resolve(WIRE);
    compile(WIRE, directory, "-o", program.toString());
    return program;
  }

  private static void compile(String name, Path directory, String... options) {
    Path source = directory.resolve(name + ".c");
    try (InputStream in = NativeHelpers.class.getResourceAsStream(name + ".c")) {
      if (in == null) {
        throw new HarnessException("no " + name + ".c beside the classes");
      }
      Files.copy(in, source, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw new HarnessException("cannot write " + source + ": " + e.getMessage(), e);
    }
    List<String> command = new ArrayList<>(List.of("gcc", "-O2", "-Wall", source.toString()));
    command.addAll(List.of(options));
    command.add("-ldl");
    HostPrograms.run(command.toArray(String[]::new));
  }
}
