package io.leasehold.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Provides the commands that start a member of the current build or of the last release. */
final class Distribution {
  static final Path ROOT = Path.of(System.getProperty("leasehold.root", "..")).toAbsolutePath();

  private static final String HOME = System.getProperty("java.home");

  private Distribution() {}

  /** Where {@code scripts/former-release} builds the last release. */
  static final Path FORMER = ROOT.resolve("target/former-release");

  /** Returns the command of a member's JVM with the given heap and server arguments. */
  static List<String> command(String heap, List<String> arguments) {
    return command(JvmArguments.OF_A_MEMBER, heap, arguments);
  }

  /** As {@link #command}, for a member of the last release. */
  static List<String> formerCommand(String heap, List<String> arguments) {
    return command(FormerJvmArguments.OF_A_MEMBER, heap, arguments);
  }

  private static List<String> command(List<String> jvm, String heap, List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(HOME, "bin", "java").toString());
    command.add("-Xmx" + heap);
    command.add(System.getProperty("leasehold.member.jit", "-XX:TieredStopAtLevel=4"));
    command.addAll(jvm);
    command.add("io.leasehold.server.Main");
    command.addAll(arguments);
    return command;
  }

  /** Found once, since it may take seconds: see the script. */
  private static final class JvmArguments {
    static final List<String> OF_A_MEMBER = ask(ROOT, "make dist");
  }

  private static final class FormerJvmArguments {
    static final List<String> OF_A_MEMBER = ask(FORMER, "scripts/former-release");
  }

  private static List<String> ask(Path root, String builtBy) {
    try {
      Process script =
          new ProcessBuilder("sh", root.resolve("scripts/member-jvm").toString(), HOME)
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      String printed = new String(script.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (script.waitFor() != 0) {
        throw new IllegalStateException("the server is not built: " + builtBy);
      }
      return printed.lines().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
