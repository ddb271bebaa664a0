package io.leasehold.client.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.client.DistributedLock;
import io.leasehold.client.GrantedLease;
import io.leasehold.client.Hold;
import io.leasehold.client.KeptLease;
import io.leasehold.client.KeyEntry;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseEvent;
import io.leasehold.client.LeaseEvent.AtRisk;
import io.leasehold.client.LeaseEvent.Lost;
import io.leasehold.client.LeaseListener;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LeaseState;
import io.leasehold.client.LossReason;
import io.leasehold.client.Session;
import io.leasehold.harness.Background;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.Server;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a client's leases and locks during member failures. */
@Tag("tools")
final class ClientFailoverIT extends WithClient {
  private static final int LEASES = 10_000;
  private static final int GRANTS_AT_ONCE = 250;
  private static final Duration TTL = Duration.ofSeconds(10);

  @Test
  void leasesOutliveTheDeathOfEachMember() throws Exception {
    AtomicInteger lost = new AtomicInteger();
    AtomicInteger atRisk = new AtomicInteger();
    LeaseListener counter =
        event -> {
          if (event instanceof Lost) {
            lost.incrementAndGet();
          } else if (event instanceof AtRisk) {
            atRisk.incrementAndGet();
          }
        };
    List<KeptLease> kept = new ArrayList<>();
    while (kept.size() < LEASES) {
      List<CompletableFuture<GrantedLease>> granted = new ArrayList<>();
      for (int i = 0; i < GRANTS_AT_ONCE; i++) {
        granted.add(client.leases().grantAsync(TTL));
      }
      for (CompletableFuture<GrantedLease> lease : granted) {
        kept.add(client.leases().keepAlive(lease.get(), counter));
      }
    }
    for (MemberProcess member : cluster.members()) {
      member.kill();
      Conditions.letPass(Duration.ofSeconds(6));
      member.start();
      cluster.awaitReady();
    }
    Conditions.letPass(TTL.dividedBy(2));
    System.out.println(
        kept.size() + " leases, each member killed once: " + atRisk + " times at risk");
    assertThat(lost).hasValue(0);
    assertThat(kept).allMatch(lease -> lease.state() == LeaseState.ALIVE);
    assertThat(client.leases().list()).containsAll(kept.stream().map(KeptLease::id).toList());
  }

  @Test
  @Tag("long")
  void aFrozenMemberCostsNoLease() {
    assumeTrue(
        server == Server.LEASEHOLD, "etcd's leader ends leases that others renewed while it stood");
    List<LeaseEvent> events = new CopyOnWriteArrayList<>();
    List<KeptLease> kept = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      kept.add(client.leases().keepAlive(client.leases().grant(TTL), events::add));
    }
    for (MemberProcess member : cluster.members()) {
      member.freeze();
      try {
        Conditions.letPass(Duration.ofSeconds(8));
      } finally {
        member.thaw();
      }
      cluster.awaitReady();
      Conditions.letPass(Duration.ofSeconds(2));
    }
    assertThat(events.stream().filter(event -> event instanceof Lost)).isEmpty();
    assertThat(kept).allMatch(lease -> lease.state() == LeaseState.ALIVE);
  }

  @Test
  void leaseIsReportedLostBeforeExpiryWhenClusterIsUnreachable() {
    List<LeaseEvent> events = new CopyOnWriteArrayList<>();
    List<Long> instants = new CopyOnWriteArrayList<>();
    Duration ttl = Duration.ofSeconds(4);
    KeptLease kept =
        client
            .leases()
            .keepAlive(
                client.leases().grant(ttl),
                event -> {
                  instants.add(System.nanoTime());
                  events.add(event);
                });
    Conditions.await("it is renewed", SOON, () -> !events.isEmpty());
    cluster.members().forEach(MemberProcess::freeze);
    // The last renewal that was answered was sent before this.
    long frozenNanos = System.nanoTime();
    try {
      Conditions.await("it is lost", SOON, () -> kept.state() == LeaseState.LOST);
      assertThat(System.nanoTime() - frozenNanos).isLessThan(ttl.toNanos());
      Conditions.await("that is told", SOON, () -> events.get(events.size() - 1) instanceof Lost);
      assertThat(instants.get(instants.size() - 1) - frozenNanos).isLessThan(ttl.toNanos());
    } finally {
      cluster.members().forEach(MemberProcess::thaw);
    }
    assertThat(kept.lossReason()).contains(LossReason.UNREACHABLE);
    assertThat(events.get(events.size() - 2)).isInstanceOf(AtRisk.class);
    cluster.awaitReady();
    Conditions.letPass(Duration.ofSeconds(1));
    assertThat(kept.state()).isEqualTo(LeaseState.LOST);
    assertThat(events.get(events.size() - 1))
        .isEqualTo(new Lost(kept.id(), LossReason.UNREACHABLE));
  }

  @Test
  void workUnderALockIsInterruptedWhileTheLockIsStillHeld() throws Exception {
    AtomicBoolean wasHeld = new AtomicBoolean();
    try (Session session = client.openSession(Duration.ofSeconds(6))) {
      DistributedLock lock = session.lock("f/work");
      CountDownLatch started = new CountDownLatch(1);
      CompletableFuture<Void> work =
          CompletableFuture.runAsync(
              () ->
                  assertThatThrownBy(
                          () ->
                              lock.runWhileHeld(
                                  own -> {
                                    started.countDown();
                                    try {
                                      new CountDownLatch(1).await();
                                    } finally {
                                      wasHeld.set(lock.isHeld());
                                    }
                                    return null;
                                  }))
                      .isInstanceOf(LeaseLostException.class),
              task -> new Thread(task).start());
      assertThat(started.await(20, TimeUnit.SECONDS)).isTrue();
      cluster.members().forEach(MemberProcess::freeze);
      try {
        Conditions.letPass(Duration.ofSeconds(5));
      } finally {
        cluster.members().forEach(MemberProcess::thaw);
      }
      Void unused = work.get(40, TimeUnit.SECONDS);
      assertThat(wasHeld).isTrue();
    }
    cluster.awaitReady();
  }

  /** In turn, this kills the leader and the member that serves the client. */
  @Test
  @Tag("long")
  void waitersKeepTheirPositionsWhileEachMemberDies() throws Exception {
    Hold holder = client.tryHold("f/pass", Duration.ZERO, SOON).orElseThrow();
    List<CompletableFuture<Optional<Hold>>> waiters = new ArrayList<>();
    for (int i = 0; i < 2 * cluster.members().size(); i++) {
      waiters.add(Background.call(() -> client.tryHold("f/pass", Duration.ofMinutes(3), SOON)));
      awaitQueue("f/pass/", i + 2);
    }
    Iterator<Long> tokens =
        entries("f/pass/").stream().map(KeyEntry::createRevision).sorted().skip(1).iterator();
    for (MemberProcess member : cluster.members()) {
      member.kill();
      // The first release races the failover; the second follows it.
      for (int i = 0; i < 2; i++) {
        assertThat(waiters).noneMatch(CompletableFuture::isDone);
        assertThat(holder.release() || server != Server.LEASEHOLD).isTrue();
        holder = waiters.remove(0).get().orElseThrow();
        assertThat(holder.fencingToken()).isEqualTo(tokens.next());
      }
      cluster.startAgain(member);
    }
    client.keys().delete(KeyRange.of(holder.key()));
    assertThat(holder.lost().get()).isEqualTo(LossReason.REVOKED);
  }
}
