package io.leasehold.jepsen.life;

import io.leasehold.harness.Backend;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Directories;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.Program;
import io.leasehold.harness.Repository;
import io.leasehold.jepsen.cluster.Capability;
import io.leasehold.jepsen.cluster.NativeHelpers;
import io.leasehold.jepsen.cluster.ServerProgram;
import io.leasehold.jepsen.cluster.Shim;
import io.leasehold.jepsen.trace.Sizes;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Starts the members and commands of one run after another, as processes or in a shared JVM. */
final class Launcher implements AutoCloseable {
  private static final String CLI_LIBRARIES = "clients/leasectl/target/dist/lib";

  private final boolean usesProcesses;
  final List<Path> classesFirst;
  private final Path directory;
  private final Map<String, String> environment = new HashMap<>();
  private final @Nullable Shim shim;
  private final Set<Capability> capabilities =
      EnumSet.of(
          Capability.PROCESSES,
          Capability.CPU,
          Capability.ISOLATION,
          Capability.CUTS,
          Capability.DELAYS,
          Capability.RELAYS);
  private final List<SharedJvm> jvms = new ArrayList<>();
  private final List<SharedJvm> strayJvms = new ArrayList<>();
  private final Map<@Nullable Sizes, List<String>> memberCommands = new HashMap<>();

  /**
   * @param classesFirst class directories that precede the product's
   * @param directory receives the preloaded library and the {@link #sharedLog}
   */
  Launcher(boolean usesProcesses, List<Path> classesFirst, Path directory) throws IOException {
    this.usesProcesses = usesProcesses;
    this.classesFirst = classesFirst;
    this.directory = Files.createDirectories(directory);
    if (NativeHelpers.reasonMissing() == null) {
      shim = new Shim(NativeHelpers.shim(directory), directory.resolve("page"));
      environment.putAll(shim.preload());
      environment.put("JEPSEN_SIMULATE", "1");
      capabilities.addAll(Set.of(Capability.SYNCS, Capability.WALL_CLOCKS));
    } else {
      shim = null;
    }
    if (shim != null && UnsyncedData.isRecordedIn(directory)) {
      capabilities.add(Capability.POWER);
    }
  }

  /** Returns the file with what a shared JVM logs on threads that belong to no one member. */
  Path sharedLog() {
    return directory.resolve("shared-jvm.txt");
  }

  Set<Capability> capabilities() {
    return capabilities;
  }

  /** Returns the one shim of all members. */
  Shim shim() {
    return Objects.requireNonNull(shim);
  }

  /**
   * Starts a member. One of the former release, or with a heap of a given size, always has a
   * process to itself.
   */
  Program member(Member member, List<String> flags, @Nullable Sizes sizes) {
    if (member.isFormerRelease) {
      return Backend.processes(Distribution.formerCommand("256m", List.of()), environment)
          .start(member, flags);
    }
    if (!usesProcesses && sizes == null) {
      // JRaft allows one node of an address in a JVM, and a member that moved keeps its first one.
      return jvmWithout(member.name(), member.isStray ? strayJvms : jvms)
          .start("member", member.name(), member.log(), flags);
    }
    List<String> memberCommand =
        memberCommands.computeIfAbsent(
            sizes, key -> ServerProgram.LEASEHOLD.command(classesFirst, sizes));
    return Backend.processes(memberCommand, environment).start(member, flags);
  }

  Program leasectl(Path log, List<String> words) {
    if (!usesProcesses) {
      return jvmWithout("leasectl", jvms).start("leasectl", "leasectl", log, words);
    }
    ProcessBuilder command = new ProcessBuilder(new ArrayList<>(java("io.leasehold.cli.Main")));
    command.command().addAll(words);
    command.environment().putAll(environment);
    return ChildProcess.start(command, log);
  }

  private SharedJvm jvmWithout(String id, List<SharedJvm> among) {
    for (SharedJvm jvm : among) {
      if (!jvm.runs(id)) {
        return jvm;
      }
    }
    SharedJvm jvm =
        new SharedJvm(java("io.leasehold.jepsen.host.MemberHost"), environment, sharedLog());
    among.add(jvm);
    return jvm;
  }

  private List<String> java(String mainClass) {
    List<Path> classPath = new ArrayList<>(classesFirst);
    classPath.add(ServerProgram.libraries().resolve("*"));
    classPath.add(Repository.root().resolve(CLI_LIBRARIES).resolve("*"));
    classPath.add(Repository.root().resolve("jepsen-style-tests/target/classes"));
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-Xms512m",
        "-Xmx1g",
        "-XX:MetaspaceSize=256m",
        "-XX:TieredStopAtLevel=1",
        "-XX:+UseSerialGC",
        "--enable-native-access=ALL-UNNAMED",
        "-Dcom.google.protobuf.use_unsafe_pre22_gencode=true",
        // JRaft's timers are shared in a JVM, and a member whose disk hangs blocks their threads.
        "-Djraft.timer.global_election_timer_workers=32",
        "-Djraft.timer.global_vote_timer_workers=32",
        "-Djraft.timer.global_step_down_timer_workers=32",
        "-Djraft.timer.global_snapshot_timer_workers=32",
        // leasectl would start one more JVM for commands that open a data directory.
        "-Dleasehold.cli.engine=true",
        "-cp",
        classPath.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)),
        mainClass);
  }

  /** Kills a command, and waits for its end. */
  static void kill(Program command) {
    command.end(false);
    Conditions.await("leasectl ends", Duration.ofSeconds(60), command.exit()::isDone);
  }

  /** Ends the shared JVMs. The next program starts a new one. */
  void endJvms() {
    for (List<SharedJvm> some : List.of(jvms, strayJvms)) {
      some.forEach(SharedJvm::close);
      some.clear();
    }
  }

  @Override
  public void close() {
    endJvms();
    if (shim != null) {
      shim.close();
    }
    Directories.delete(directory);
  }
}
