package io.leasehold.harness;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Builds the command line that starts a member process, of the current build or of the last
 * release.
 */
public final class Distribution {
  public static final Path ROOT = Repository.root();

  private static final String HOME = System.getProperty("java.home");

  private Distribution() {}

  /** Where {@code tools/former-release} builds the last release. */
  public static final Path FORMER = ROOT.resolve("target/former-release");

  /** The backups and the clients' records that earlier releases have written. */
  public static final Path RELEASED_DATA = ROOT.resolve("tests/client/src/test/resources/released");

  /** By the root of a build. Found once, since it may take seconds: see the script. */
  private static final Map<Path, List<String>> JVM_ARGUMENTS = new ConcurrentHashMap<>();

  /** Returns the command of a member's JVM with the given heap and server arguments. */
  public static List<String> command(String heap, List<String> arguments) {
    return command(ROOT, heap, arguments);
  }

  /** As {@link #command}, for a member of the last release. */
  public static List<String> formerCommand(String heap, List<String> arguments) {
    return command(FORMER, heap, arguments);
  }

  /** As {@link #command}, for a member of the release that was built in a directory. */
  public static List<String> command(Path build, String heap, List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(HOME, "bin", "java").toString());
    command.add("-Xmx" + heap);
    command.add(System.getProperty("leasehold.member.jit", "-XX:TieredStopAtLevel=4"));
    command.addAll(JVM_ARGUMENTS.computeIfAbsent(build, root -> jvmArguments(root, HOME)));
    command.add("io.leasehold.server.Main");
    command.addAll(arguments);
    return command;
  }

  /** Returns the arguments with which a JDK runs a member; the class path comes last. */
  public static List<String> jvmArguments(Path root, String javaHome) {
    Path scripts = Files.exists(root.resolve("deploy/scripts")) ? root.resolve("deploy") : root;
    String script = scripts.resolve("scripts/member-jvm").toString();
    return HostPrograms.run("sh", script, javaHome).lines().toList();
  }
}
