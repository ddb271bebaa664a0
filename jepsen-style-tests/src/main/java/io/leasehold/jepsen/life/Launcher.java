package io.leasehold.jepsen.life;

import io.leasehold.harness.Distribution;
import io.leasehold.harness.Repository;
import io.leasehold.harness.ServerProcess;
import io.leasehold.jepsen.cluster.NativeHelpers;
import io.leasehold.jepsen.cluster.ServerProgram;
import io.leasehold.jepsen.cluster.Shim;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Starts the members and commands of one run after another, as processes or in a shared JVM. */
final class Launcher implements AutoCloseable {
  private static final String CLI_LIBRARIES = "clients/leasectl/target/dist/lib";

  private final boolean usesProcesses;
  private final List<Path> classesFirst;
  private final Path directory;
  private final Map<String, String> environment = new HashMap<>();
  private final @Nullable Shim shim;
  private final boolean canCutPower;
  private final List<SharedJvm> jvms = new ArrayList<>();
  private final List<SharedJvm> strayJvms = new ArrayList<>();
  private List<String> memberCommand = List.of();

  /**
   * @param classesFirst class directories that precede the product's
   * @param directory receives the preloaded library and the {@link #sharedLog}
   */
  Launcher(boolean usesProcesses, List<Path> classesFirst, Path directory) throws IOException {
    this.usesProcesses = usesProcesses;
    this.classesFirst = classesFirst;
    this.directory = Files.createDirectories(directory);
    if (NativeHelpers.reasonMissing() == null) {
      shim = new Shim(NativeHelpers.shim(directory), directory, directory.resolve("page"));
      environment.putAll(shim.preload());
      environment.put("JEPSEN_HANG", "1");
    } else {
      shim = null;
    }
    canCutPower = shim != null && UnsyncedData.isRecordedIn(directory);
  }

  /** Returns the file with what a shared JVM logs on threads that belong to no one member. */
  Path sharedLog() {
    return directory.resolve("shared-jvm.txt");
  }

  /** Returns whether members' disks and clocks can be hindered on this machine. */
  boolean hasShim() {
    return shim != null;
  }

  boolean canCutPower() {
    return canCutPower;
  }

  /** Sets the wall clock of all members so far from the true time. */
  void moveClocks(Duration offset) {
    if (shim != null) {
      shim.move(offset.toSeconds());
    }
  }

  /** Starts a member. One of the former release always has a process to itself. */
  Program member(Member member, Path log, List<String> flags) {
    if (member.isFormerRelease) {
      return process(Distribution.formerCommand("256m", List.of()), log, flags);
    }
    if (!usesProcesses) {
      // JRaft allows one node of an address in a JVM, and a member that moved keeps its first one.
      return jvmWithout(member.name, member.isStray ? strayJvms : jvms)
          .start("member", member.name, log, flags);
    }
    if (memberCommand.isEmpty()) {
      memberCommand = ServerProgram.LEASEHOLD.command(classesFirst);
    }
    return process(memberCommand, log, flags);
  }

  Program leasectl(Path log, List<String> words) {
    return usesProcesses
        ? process(java("io.leasehold.cli.Main"), log, words)
        : jvmWithout("leasectl", jvms).start("leasectl", "leasectl", log, words);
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
        "-Xmx1g",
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

  private Program process(List<String> command, Path log, List<String> words) {
    ServerProcess process = new ServerProcess(log.toString(), command, environment, log);
    CompletableFuture<Integer> exit = new CompletableFuture<>();
    process.onUnexpectedEnd((name, code) -> exit.complete(code));
    process.start(words);
    return new Program() {
      @Override
      public CompletableFuture<Integer> exit() {
        return exit;
      }

      @Override
      public void end(boolean isGraceful) {
        if (!isGraceful) {
          process.kill();
        }
        exit.complete(process.stop());
      }

      @Override
      public void pause(boolean isPaused) {
        if (isPaused) {
          process.pause();
        } else {
          process.resume();
        }
      }
    };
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
  }
}
