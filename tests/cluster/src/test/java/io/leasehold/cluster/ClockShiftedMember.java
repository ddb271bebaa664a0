package io.leasehold.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.api.v1.OverviewRequest;
import io.leasehold.harness.Backend;
import io.leasehold.harness.Cluster;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.Machine;
import io.leasehold.harness.MemberProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Runs a single member whose wall clock a test can move forward, with libfaketime. Leases do not
 * notice, because they use the monotonic clock. Test thread only.
 */
final class ClockShiftedMember implements AutoCloseable {
  private static final Duration JUMP_MAX = Duration.ofSeconds(30);

  private final Cluster<MemberProcess> cluster;
  private final Path offsetFile;
  private Duration offset = Duration.ZERO;

  /** Starts the member in a directory; skips the test if libfaketime is not installed. */
  ClockShiftedMember(Path home) throws IOException {
    assumeTrue(HostPrograms.works("faketime", "--version"), "faketime is not installed");
    offsetFile = Files.createDirectories(home).resolve("clock");
    writeOffset();
    Map<String, String> variables =
        Map.of(
            "LD_PRELOAD",
                HostPrograms.run("faketime", "-m", "-f", "+0", "printenv", "LD_PRELOAD").strip(),
            "FAKETIME_TIMESTAMP_FILE", offsetFile.toString(),
            "FAKETIME_CACHE_DURATION", "1",
            "FAKETIME_DONT_FAKE_MONOTONIC", "1",
            "FAKETIME_FORCE_MONOTONIC_FIX", "0");
    Backend backend = Backend.processes(Distribution.command("384m", List.of()), variables);
    cluster = new Cluster<>();
    cluster.include(
        new MemberProcess(backend, Machine.onFreePorts("127.0.0.1", 1).get(0), home),
        null,
        List.of());
    cluster.nameInitialMembers("test-" + process().clientPort());
    cluster.startAndAwait(cluster.members());
  }

  MemberProcess process() {
    return cluster.member(0);
  }

  /** Moves the wall clock forward by whole seconds, and waits until the member has noticed. */
  void advance(Duration by) throws IOException {
    long target = millis() + by.toMillis();
    offset = offset.plus(by);
    writeOffset();
    Conditions.await("the member's clock has jumped", JUMP_MAX, () -> millis() >= target);
  }

  private long millis() {
    return new ConsoleClient(process().channel())
        .call(InsightGrpc.getOverviewMethod(), OverviewRequest.getDefaultInstance())
        .getMillis();
  }

  private void writeOffset() throws IOException {
    Path draft =
        Files.writeString(offsetFile.resolveSibling("clock.new"), "+" + offset.toSeconds());
    Files.move(draft, offsetFile, StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public void close() {
    // libfaketime removes its shared memory only when the process exits normally.
    process().stop();
    cluster.close();
  }
}
