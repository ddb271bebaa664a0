package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.api.mvccpb.Event;
import io.leasehold.api.mvccpb.KeyValue;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Etcdctl;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.OnEachServer;
import io.leasehold.harness.Server;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests typical uses of leases end to end. */
@Tag("tools")
final class WalkThroughIT extends OnEachServer {
  private static final Duration TTL = Duration.ofSeconds(3);

  /** How much later than its TTL the end of a lease may be felt. */
  private static final Duration LATE_MAX = Duration.ofSeconds(1);

  /** What Leasehold adds for a lock of etcd's clients (rule S2). */
  private static final Duration EXPIRY_MARGIN = Duration.ofSeconds(2);

  private static final Duration SETTLED_MAX = Duration.ofSeconds(10);

  @BeforeEach
  void etcdctlIsThere() {
    Etcdctl.assumeInstalled();
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void killedServiceLeavesTheRegistryEverywhereInTimeAndAsOneEvent() {
    String prefix = "services/";
    List<RecordingWatcher> discoverers = new ArrayList<>();
    List<ChildProcess> services = new ArrayList<>();
    try {
      for (MemberProcess member : cluster.members()) {
        discoverers.add(RecordingWatcher.prefix(member, prefix, 0));
      }
      for (MemberProcess member : cluster.members()) {
        long lease = LoopbackCluster.grant(member, TTL.toSeconds());
        Keys.put(member, prefix + member.name(), member.endpoint(), lease);
        ChildProcess service =
            Etcdctl.start(member.endpoint(), "lease", "keep-alive", Long.toHexString(lease));
        services.add(service);
        service.awaitLines(1);
      }
      for (RecordingWatcher discoverer : discoverers) {
        assertThat(discoverer.awaitEvents(3, SETTLED_MAX)).hasSize(3);
      }
      String killed = prefix + cluster.member(1).name();

      services.get(1).kill();
      long killedAtNanos = System.nanoTime();
      Duration max = TTL.plus(LATE_MAX);
      for (RecordingWatcher discoverer : discoverers) {
        discoverer.awaitEvents(4, SETTLED_MAX);
      }

      long latestNanos = 0;
      for (RecordingWatcher discoverer : discoverers) {
        long tookNanos =
            discoverer.batches().stream()
                    .filter(
                        told -> told.response().getEvents(0).getType() == Event.EventType.DELETE)
                    .findFirst()
                    .orElseThrow()
                    .atNanos()
                - killedAtNanos;
        latestNanos = Math.max(latestNanos, tookNanos);
      }
      for (MemberProcess member : cluster.members()) {
        assertThat(Keys.withPrefix(member, prefix))
            .extracting(kv -> kv.getKey().toStringUtf8())
            .doesNotContain(killed)
            .hasSize(2);
      }
      System.out.printf(
          "%s: a service with a TTL of %d s was gone %d ms after its death%n",
          server, TTL.toSeconds(), latestNanos / 1_000_000);
      assertThat(Duration.ofNanos(latestNanos)).isLessThan(max);

      // Receiving the later event proves that no other came before it.
      Keys.put(cluster.member(0), prefix + "after", "");
      for (RecordingWatcher discoverer : discoverers) {
        List<Event> events = discoverer.awaitEvents(5, SETTLED_MAX);
        assertThat(events).hasSize(5);
        Event gone = events.get(3);
        assertThat(gone.getType()).isEqualTo(Event.EventType.DELETE);
        assertThat(gone.getKv().getKey().toStringUtf8()).isEqualTo(killed);
        assertThat(gone.getPrevKv().getValue().toStringUtf8())
            .isEqualTo(cluster.member(1).endpoint());
        assertThat(events.get(4).getKv().getKey().toStringUtf8()).isEqualTo(prefix + "after");
        assertThat(discoverer.batches()).hasSize(5);
      }
      assertThat(services.get(0).isRunning()).isTrue();
      assertThat(services.get(2).isRunning()).isTrue();
    } finally {
      services.forEach(ChildProcess::close);
      discoverers.forEach(RecordingWatcher::close);
    }
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void lockOfKilledHolderGoesToTheNextInTimeWithLargerFencingToken() {
    String name = "walk-through-lock";
    String ttl = "--ttl=" + TTL.toSeconds();
    try (ChildProcess holder = Etcdctl.start(cluster.member(0).endpoint(), "lock", ttl, name)) {
      String held = holder.awaitLines(1).get(0);
      KeyValue first = Keys.get(cluster.member(2), held);
      try (ChildProcess waiter = Etcdctl.start(cluster.member(1).endpoint(), "lock", ttl, name)) {
        Conditions.await(
            "the second process queues up",
            SETTLED_MAX,
            () -> Keys.withPrefix(cluster.member(2), name + "/").size() == 2);
        assertThat(waiter.output()).isEmpty();

        long killedAtNanos = System.nanoTime();
        holder.kill();
        String next = waiter.awaitLines(1).get(0);
        Duration took = Duration.ofNanos(System.nanoTime() - killedAtNanos);

        KeyValue second = Keys.get(cluster.member(2), next);
        System.out.printf(
            "%s: the lock of a holder with a TTL of %d s passed on %d ms after its death,"
                + " fencing token %d after %d%n",
            server,
            TTL.toSeconds(),
            took.toMillis(),
            second.getCreateRevision(),
            first.getCreateRevision());
        Duration margin = server == Server.ETCD ? Duration.ZERO : EXPIRY_MARGIN;
        assertThat(took).isBetween(margin, TTL.plus(margin).plus(LATE_MAX));
        assertThat(second.getCreateRevision()).isGreaterThan(first.getCreateRevision());
        assertThat(Keys.get(cluster.member(2), held)).isNull();
      }
    }
  }
}
