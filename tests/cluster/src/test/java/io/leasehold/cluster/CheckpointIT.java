package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.BulkGrants;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.RenewalLoad;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that leases which are not renewed expire on time despite leader changes. */
@Timeout(240)
final class CheckpointIT {
  private static final int LEASES = 20;
  private static final double TTL_SECONDS = 60;
  private static final double CHECKPOINT_SECONDS = 5;

  /** What looking for the leases takes, at the most. */
  private static final double LOOK_SECONDS = 1;

  /** How often the one lease is renewed that shows whether there is a leader. */
  private static final Duration PULSE = Duration.ofMillis(100);

  @TempDir Path home;

  @Test
  void unrenewedLeaseEndsInTimeAfterARestartOfAllMembers() {
    assertLeasesEndInTime(
        1,
        cluster -> {
          Conditions.letPass(Duration.ofSeconds(17));
          cluster.crashAndRestart();
        });
  }

  @Test
  @Tag("cluster")
  void unrenewedLeaseEndsInTimeAcrossThreeLeaderKills() {
    assertLeasesEndInTime(
        3,
        cluster -> {
          for (int kill = 0; kill < 3; kill++) {
            Conditions.letPass(Duration.ofSeconds(11));
            MemberProcess leader = cluster.leader();
            leader.kill();
            cluster.leader();
            leader.start();
            cluster.awaitReady();
          }
        });
  }

  private void assertLeasesEndInTime(int leaderChanges, Consumer<LoopbackCluster> faults) {
    try (LoopbackCluster cluster =
        LoopbackCluster.start(home, "--lease-checkpoint-interval", "5s")) {
      Lifetime lifetime = lifetimeWhile(cluster, () -> faults.accept(cluster));
      System.out.println("Unrenewed leases of 60 s, checkpoint interval 5 s: " + lifetime);
      assertThat(lifetime.changes).isGreaterThanOrEqualTo(leaderChanges);
      assertThat(lifetime.shortest).isGreaterThanOrEqualTo(TTL_SECONDS);
      assertThat(lifetime.longest)
          .as("%s", lifetime)
          .isLessThanOrEqualTo(lifetime.longestAllowed());
    }
  }

  /**
   * How long leases lived, in seconds: the shortest life counted from the moment the first grant
   * was sent to the sight of the first end, the longest from the last grant's answer to the sight
   * of the last end.
   *
   * <p>With what may lengthen them: how often the term changed, which on a busy machine is more
   * often than members were killed; how long nothing was renewed, since without a leader nothing
   * ends; and when the faults were over and looking began.
   */
  private record Lifetime(
      double shortest, double longest, long changes, double paused, double lookedFrom) {
    /** A new leader counts on from the last checkpoint. */
    double longestAllowed() {
      double end = TTL_SECONDS + changes * CHECKPOINT_SECONDS + paused;
      return Math.max(end, lookedFrom) + LOOK_SECONDS;
    }

    @Override
    public String toString() {
      return String.format(
          "lived %.1f to %.1f s, %.1f s allowed: %d changes of the term, %.1f s without a leader,"
              + " looked from %.1f s",
          shortest, longest, longestAllowed(), changes, paused, lookedFrom);
    }
  }

  /** Grants leases, has something done to the cluster, and waits for their end. */
  private static Lifetime lifetimeWhile(LoopbackCluster cluster, Runnable faults) {
    long termBefore = cluster.leader().status().getRaftTerm();
    Duration ttl = Duration.ofSeconds((long) TTL_SECONDS);
    // One lease more is renewed all the time: it shows for how long there was no leader.
    try (RenewalLoad pulse = new RenewalLoad(cluster.members(), ttl, PULSE)) {
      pulse.add(LoopbackCluster.grant(cluster.member(0), ttl.toSeconds()));
      long sentNanos = System.nanoTime();
      List<Long> leases = BulkGrants.many(cluster.members(), LEASES, ttl.toSeconds(), 4);
      long grantedNanos = System.nanoTime();
      faults.run();
      Set<Long> aliveAfterFaults = leasesOf(cluster);
      double sinceGrants = (System.nanoTime() - sentNanos) / 1e9;
      // On a machine so busy that the faults took longer than that, leases may have ended by now.
      if (sinceGrants < TTL_SECONDS) {
        assertThat(aliveAfterFaults)
            .as("alive %.1f s after the first grant", sinceGrants)
            .containsAll(leases);
      }
      double lookedFrom = (System.nanoTime() - grantedNanos) / 1e9;
      double[] ends = new double[2];
      Conditions.await(
          "every lease has ended",
          Duration.ofSeconds(90),
          () -> {
            Set<Long> alive = leasesOf(cluster);
            long now = System.nanoTime();
            if (ends[0] == 0 && !alive.containsAll(leases)) {
              ends[0] = (now - sentNanos) / 1e9;
            }
            ends[1] = (now - grantedNanos) / 1e9;
            return leases.stream().noneMatch(alive::contains);
          });
      long changes = cluster.leader().status().getRaftTerm() - termBefore;
      return new Lifetime(ends[0], ends[1], changes, pulse.pausedSeconds(), lookedFrom);
    }
  }

  private static Set<Long> leasesOf(LoopbackCluster cluster) {
    return LoopbackCluster.leaseIds(cluster.running().get(0));
  }
}
