package io.leasehold.jepsen.nemesis;

import io.leasehold.harness.Conditions;
import io.leasehold.harness.MemberProcess;
import io.leasehold.jepsen.cluster.WalFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;

/**
 * Deletes or empties the WAL of the only member of a bare majority that has the latest writes. That
 * majority must elect no leader, or clients will see that their writes are gone.
 */
final class LostWal {
  /** How long clients write while a minority is down. */
  private static final Duration LAG = Duration.ofSeconds(3);

  private static final Duration START_MAX = Duration.ofSeconds(90);

  /** Enough for an election and some writes. */
  private static final Duration BARE_MAJORITY = Duration.ofSeconds(10);

  private LostWal() {}

  /** The member refuses to start, so healing replaces it. */
  static void delete(Fault fault) {
    inject(fault, true);
  }

  /** The member gets its entries back from the next leader, unless its log has a gap. */
  static void empty(Fault fault) {
    inject(fault, false);
  }

  private static void inject(Fault fault, boolean deletes) {
    fault.cluster.awaitReady();
    MemberProcess leader = fault.cluster.leader();
    List<MemberProcess> followers =
        fault.hit.stream().filter(member -> !member.equals(leader)).toList();
    MemberProcess victim = followers.get(0);
    List<MemberProcess> lagging = followers.subList(1, 1 + fault.hit.size() / 2);
    fault.onHeal(() -> fault.hit.forEach(MemberProcess::start));

    lagging.forEach(MemberProcess::kill);
    Conditions.letPass(LAG);
    if (fault.random.nextBoolean()) {
      fault.note(victim + " stops with exit code " + victim.stop());
    }
    fault.hit.forEach(MemberProcess::kill);
    loseFiles(fault, victim, deletes);

    victim.start();
    lagging.forEach(MemberProcess::start);
    Conditions.await(
        "the started members answer or have exited",
        START_MAX,
        () ->
            fault.hit.stream()
                .filter(MemberProcess::isRunning)
                .allMatch(member -> member.status().hasHeader()));
    DiskFaults.noteOutcome(fault, victim, BARE_MAJORITY);
    if (deletes || !victim.isRunning()) {
      fault.onHeal(() -> DiskFaults.startEmpty(victim));
    }
  }

  private static void loseFiles(Fault fault, MemberProcess victim, boolean deletes) {
    try {
      List<WalFile> files = WalFile.in(victim.dataDirectory());
      fault.happensIf(() -> !files.isEmpty());
      for (WalFile file : files) {
        fault.note(victim + " loses " + file.path().getFileName());
        if (deletes) {
          Files.delete(file.path());
        } else {
          Files.write(file.path(), new byte[0]);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
