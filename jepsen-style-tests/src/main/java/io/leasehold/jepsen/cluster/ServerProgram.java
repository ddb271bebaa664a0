package io.leasehold.jepsen.cluster;

import io.leasehold.harness.Distribution;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.Repository;
import io.leasehold.jepsen.trace.Sizes;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Selects the server that a fault run tests: Leasehold, or etcd as a control that shows the
 * checkers can detect violations.
 */
public enum ServerProgram {
  LEASEHOLD {
    @Override
    public @Nullable String reasonMissing() {
      return Files.exists(distribution().resolve("jvm-options"))
          ? null
          : "the server is not built: no " + distribution() + "; run make dist";
    }

    @Override
    public List<String> command(List<Path> classesFirst, @Nullable Sizes sizes) {
      String jdk =
          HostPrograms.run("sh", "-c", FIND_JDK, "sh", Repository.root().toString()).strip();
      List<String> member = Distribution.jvmArguments(Repository.root(), jdk);
      List<String> command = new ArrayList<>();
      command.add(jdk + "/bin/java");
      command.add("-XX:TieredStopAtLevel=1");
      // Where memory is judged, members have the collector that they have in production.
      command.addAll(
          sizes == null
              ? List.of("-Xmx256m", "-XX:+UseSerialGC")
              : List.of("-Xmx" + sizes.heapBytes(), "-XX:+UseG1GC"));
      List<String> further = new ArrayList<>(member);
      further.addAll(furtherOptions());
      command.addAll(classesFirst.isEmpty() ? further : withoutArchives(further));
      if (!classesFirst.isEmpty()) {
        List<String> classPath = new ArrayList<>();
        classesFirst.forEach(each -> classPath.add(each.toString()));
        classPath.add(member.get(member.size() - 1));
        command.addAll(List.of("-cp", String.join(File.pathSeparator, classPath)));
      }
      command.add("io.leasehold.server.Main");
      return command;
    }
  },

  /** Debian's {@code etcd-server}, version 3.4; the service of that name need not run. */
  ETCD {
    @Override
    public @Nullable String reasonMissing() {
      return HostPrograms.works("etcd", "--version")
          ? null
          : "etcd is not installed (Debian package etcd-server)";
    }

    @Override
    public List<String> command(List<Path> classesFirst, @Nullable Sizes sizes) {
      return List.of("etcd");
    }
  };

  /** Environment variable with space-separated JVM options for members. */
  private static final String FURTHER_OPTIONS = "JEPSEN_MEMBER_OPTIONS";

  /** Prints the JDK that {@code ./leasehold} would use. */
  private static final String FIND_JDK =
      ". \"$1/deploy/scripts/jdk.sh\"; jdk_newest || { jdk_complaint; exit 1; }";

  /** Returns a one-line reason why this is unavailable on this machine; null if it is available. */
  public abstract @Nullable String reasonMissing();

  /** Returns the command of a member, to which its flags are added. */
  public abstract List<String> command(List<Path> classesFirst, @Nullable Sizes sizes);

  /** Where the server's distribution has its classes, in jars. */
  public static Path libraries() {
    return distribution().resolve("lib");
  }

  private static Path distribution() {
    return Repository.root().resolve("lease-server/target/dist");
  }

  /** The user's JVM options for experiments or diagnostics. */
  private static List<String> furtherOptions() {
    String options = System.getenv().getOrDefault(FURTHER_OPTIONS, "").strip();
    return options.isEmpty() ? List.of() : List.of(options.split("\\s+", -1));
  }

  /** The JVM prefers archived classes, regardless of class path order. */
  static List<String> withoutArchives(List<String> options) {
    return options.stream()
        .filter(
            option -> !option.startsWith("-XX:AOT") && !option.startsWith("-XX:SharedArchiveFile"))
        .toList();
  }
}
