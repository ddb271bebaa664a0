package io.leasehold.client.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.LeaseClient;
import io.leasehold.client.Session;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.Server;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests lock holders whose whole process is paused. */
@Timeout(400)
@Tag("tools")
@Tag("each-server")
final class PausedClientIT {
  private static final Duration SOON = Duration.ofSeconds(30);

  /** {@code -Dcontention.seconds=120} for the long form. */
  private static final Duration CONTENTION =
      Duration.ofSeconds(Long.getLong("contention.seconds", 40));

  private static final long TTL_SECONDS = 3;

  @TempDir Path home;
  @AutoClose private LoopbackCluster cluster;

  @BeforeEach
  void start() {
    cluster = LoopbackCluster.start(Server.chosen().get(0), home.resolve("cluster"));
  }

  @Test
  void aHolderStoppedPastItsTtlFindsItsLockLostBeforeItActs() throws Exception {
    try (LeaseClient client = LeaseClient.connect(cluster.endpoints());
        Session heir = client.openSession(Duration.ofSeconds(10));
        ChildProcess holder =
            Contender.start(cluster.endpoints(), "paused", Long.toString(TTL_SECONDS), "once")) {
      holder.awaitOutput("begins ");
      holder.signal("STOP");
      assertThat(heir.lock("paused").tryLock(SOON)).isTrue();
      long takenNanos = System.nanoTime();
      holder.signal("CONT");
      Conditions.await(
          "the child finds its lock lost",
          SOON,
          () -> holder.lines().stream().anyMatch(line -> line.startsWith("lost")));
      List<Hold> holds = holds(0, holder.lines());
      assertThat(holds).hasSize(1);
      assertThat(holds.get(0).untilNanos() - takenNanos).isNegative();
      assertThat(heir.lock("paused").isHeld()).isTrue();
    }
  }

  private record Hold(int holder, long token, long fromNanos, long untilNanos) {}

  private static List<Hold> holds(int holder, List<String> lines) {
    List<Hold> holds = new ArrayList<>();
    for (String line : lines) {
      if (line.startsWith("held ")) {
        String[] words = line.split(" ", -1);
        holds.add(
            new Hold(
                holder,
                Long.parseLong(words[1]),
                Long.parseLong(words[2]),
                Long.parseLong(words[3])));
      }
    }
    return holds;
  }

  @Test
  @Tag("long")
  void twoClientsNeverHoldALockAtOnceUnderPausesAndLeaderKills() {
    long seed = Long.getLong("seed", System.nanoTime());
    System.out.println("contention: -Dseed=" + seed);
    SplittableRandom random = new SplittableRandom(seed);
    List<Hold> holds = new ArrayList<>();
    int lost = 0;
    ChildProcess one = contender();
    ChildProcess other = contender();
    try {
      Conditions.await(
          "both have held the lock",
          SOON,
          () -> !holds(0, one.lines()).isEmpty() && !holds(1, other.lines()).isEmpty());
      long endNanos = System.nanoTime() + CONTENTION.toNanos();
      while (System.nanoTime() - endNanos < 0) {
        Conditions.letPass(Duration.ofMillis(random.nextInt(500, 2000)));
        if (random.nextInt(4) == 0) {
          MemberProcess leader = cluster.leader();
          leader.kill();
          Conditions.letPass(Duration.ofMillis(random.nextInt(2000)));
          leader.start();
        } else {
          ChildProcess paused = random.nextBoolean() ? one : other;
          paused.signal("STOP");
          Conditions.letPass(Duration.ofMillis(random.nextLong(500, 2 * TTL_SECONDS * 1000)));
          paused.signal("CONT");
        }
      }
      int before = holds(0, one.lines()).size() + holds(1, other.lines()).size();
      Conditions.await(
          "they go on",
          SOON,
          () -> holds(0, one.lines()).size() + holds(1, other.lines()).size() > before + 2);
    } finally {
      one.close();
      other.close();
    }
    holds.addAll(holds(0, one.lines()));
    holds.addAll(holds(1, other.lines()));
    for (ChildProcess each : List.of(one, other)) {
      lost += (int) each.lines().stream().filter(line -> line.startsWith("lost")).count();
    }
    holds.sort(Comparator.comparingLong(Hold::fromNanos));
    System.out.println("contention: " + holds.size() + " holds, " + lost + " found lost");
    for (int i = 1; i < holds.size(); i++) {
      Hold before = holds.get(i - 1);
      Hold after = holds.get(i);
      assertThat(after.fromNanos() - before.untilNanos())
          .as("%s and %s", before, after)
          .isPositive();
      assertThat(after.token()).as("%s and %s", before, after).isGreaterThan(before.token());
    }
    assertThat(holds.stream().map(Hold::holder).distinct()).hasSize(2);
  }

  private ChildProcess contender() {
    return Contender.start(cluster.endpoints(), "contended", Long.toString(TTL_SECONDS));
  }
}
