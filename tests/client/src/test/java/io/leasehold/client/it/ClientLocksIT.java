package io.leasehold.client.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.client.DistributedLock;
import io.leasehold.client.Hold;
import io.leasehold.client.KeyEntry;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LossReason;
import io.leasehold.client.MemberStatus;
import io.leasehold.client.Session;
import io.leasehold.harness.Background;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Etcdctl;
import io.leasehold.harness.Server;
import io.leasehold.sockets.HostPort;
import io.leasehold.sockets.TcpRelay;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests locks through the client. */
@SuppressWarnings("LockNotBeforeTry") // the sessions end with the test, and their locks with them
final class ClientLocksIT extends WithClient {
  private static final Duration TTL = Duration.ofSeconds(5);

  @Test
  void aLockExcludesOtherSessionsAndPassesOnWithALargerToken() throws Exception {
    try (Session one = client.openSession(TTL);
        Session other = client.openSession(TTL)) {
      DistributedLock mine = one.lock("l/pass");
      DistributedLock theirs = other.lock("l/pass");
      mine.lock();
      long first = mine.fencingToken();
      assertThat(mine.isHeldByCurrentThread()).isTrue();
      assertThat(theirs.tryLock()).isFalse();
      assertThat(theirs.tryLock(Duration.ofMillis(300))).isFalse();
      CompletableFuture<Long> next =
          CompletableFuture.supplyAsync(
              () -> {
                theirs.lock();
                return theirs.fencingToken();
              });
      awaitQueue("l/pass/", 2);
      assertThat(next).isNotDone();
      mine.unlock();
      assertThat(next.get(10, TimeUnit.SECONDS)).isGreaterThan(first);
      assertThat(mine.isHeld()).isFalse();
      assertThat(theirs.isHeldInSession()).isTrue();
      assertThat(theirs.isHeld()).isFalse();
      assertThat(theirs.isHeldByCurrentThread()).isFalse();
    }
  }

  @Test
  void aClosedClientReleasesALockWhenItsSlowWorkHasEnded() throws Exception {
    LeaseClient closing = LeaseClient.connect(cluster.endpoints());
    Hold hold = closing.tryHold("l/slow", Duration.ZERO, Duration.ofMinutes(10)).orElseThrow();
    CompletableFuture<Void> begun = new CompletableFuture<>();
    CompletableFuture<Void> mayEnd = new CompletableFuture<>();
    FutureTask<Void> work =
        new FutureTask<>(
            () ->
                hold.runWhileHeld(
                    own -> {
                      begun.complete(null);
                      return mayEnd.join();
                    }));
    new Thread(work).start();
    begun.join();
    closing.close();
    assertThat(client.holder("l/slow")).isPresent();

    mayEnd.complete(null);
    assertThatThrownBy(work::get).hasCauseInstanceOf(LeaseLostException.class);
    awaitQueue("l/slow/", 0);
  }

  @Test
  void reentrantLockingSendsNoRequest() {
    SentBytes sent = new SentBytes(cluster.leader().machine().client(), new AtomicLong());
    try (TcpRelay relay = new TcpRelay(new HostPort("127.0.0.1", 0), () -> sent);
        LeaseClient relayed =
            LeaseClient.builder("127.0.0.1:" + relay.port()).discoverMembers(false).build();
        Session session = relayed.openSession(Duration.ofMinutes(5))) {
      DistributedLock lock = session.lock("l/again");
      lock.lock();
      long token = lock.fencingToken();
      long before = sent.count().get();
      for (int i = 0; i < 1000; i++) {
        assertThat(lock.tryLock()).isTrue();
      }
      for (int i = 0; i < 1000; i++) {
        lock.unlock();
      }
      assertThat(sent.count().get() - before).as("less than a byte for each call").isLessThan(2000);
      assertThat(lock.isHeld()).isTrue();
      assertThat(lock.fencingToken()).isEqualTo(token);
      lock.unlock();
      assertThat(lock.isHeld()).isFalse();
      assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }
  }

  /** Counts the bytes that a client sends to a member. */
  private record SentBytes(HostPort target, AtomicLong count) implements TcpRelay.Filter {
    @Override
    public boolean passes(boolean isFromCaller, byte[] bytes, int length) {
      count.addAndGet(isFromCaller ? Math.max(0, length) : 0);
      return true;
    }
  }

  @Test
  void threadsOfOneSessionExcludeEachOther() throws Exception {
    AtomicInteger inside = new AtomicInteger();
    List<Long> tokens = new CopyOnWriteArrayList<>();
    try (Session session = client.openSession(TTL)) {
      DistributedLock lock = session.lock("l/threads");
      List<CompletableFuture<Void>> all = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        all.add(
            CompletableFuture.runAsync(
                () -> {
                  for (int n = 0; n < 5; n++) {
                    lock.lock();
                    try {
                      assertThat(inside.incrementAndGet()).isEqualTo(1);
                      tokens.add(lock.fencingToken());
                      // The round trip gives a second thread the time to enter.
                      assertThat(entries("l/threads/")).hasSize(1);
                      inside.decrementAndGet();
                    } finally {
                      lock.unlock();
                    }
                  }
                },
                task -> new Thread(task).start()));
      }
      for (CompletableFuture<Void> one : all) {
        Void unused = one.get(60, TimeUnit.SECONDS);
      }
    }
    assertThat(tokens).hasSize(20).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void aWaiterThatGivesUpLeavesTheQueue() throws Exception {
    try (Session one = client.openSession(TTL);
        Session impatient = client.openSession(TTL);
        Session last = client.openSession(TTL)) {
      one.lock("l/line").lock();
      assertThat(impatient.lock("l/line").tryLock(Duration.ofMillis(200))).isFalse();
      awaitQueue("l/line/", 1);
      FutureTask<Boolean> wait =
          new FutureTask<>(
              () -> {
                impatient.lock("l/line").lockInterruptibly();
                return true;
              });
      Thread waiting = new Thread(wait);
      waiting.start();
      awaitQueue("l/line/", 2);
      waiting.interrupt();
      assertThatThrownBy(() -> wait.get(20, TimeUnit.SECONDS))
          .hasCauseInstanceOf(InterruptedException.class);
      one.lock("l/line").unlock();
      assertThat(last.lock("l/line").tryLock()).isTrue();
    }
  }

  @Test
  void aLockPassesOnWhenTheClientOfItsHolderIsClosed() throws Exception {
    LeaseClient doomed = LeaseClient.connect(cluster.endpoints());
    Session dying = doomed.openSession(Duration.ofMinutes(5));
    dying.lock("l/gone").lock();
    try (Session heir = client.openSession(TTL)) {
      assertThat(heir.lock("l/gone").tryLock()).isFalse();
      // Before its session: it revokes what is open.
      doomed.close();
      assertThat(dying.lock("l/gone").isHeld()).isFalse();
      assertThat(heir.lock("l/gone").tryLock(SOON)).isTrue();
    }
  }

  @Test
  void workUnderALockIsInterruptedWhenTheLeaseIsRevoked() throws Exception {
    try (Session session = client.openSession(TTL)) {
      CountDownLatch started = new CountDownLatch(1);
      CompletableFuture<Void> result =
          CompletableFuture.runAsync(
              () -> {
                assertThatThrownBy(
                        () ->
                            session
                                .lock("l/work")
                                .runWhileHeld(
                                    own -> {
                                      started.countDown();
                                      new CountDownLatch(1).await();
                                      return null;
                                    }))
                    .isInstanceOf(LeaseLostException.class);
                assertThat(Thread.currentThread().isInterrupted()).isFalse();
              },
              task -> new Thread(task).start());
      assertThat(started.await(20, TimeUnit.SECONDS)).isTrue();
      client.leases().revoke(session.leaseId());
      Void unused = result.get(20, TimeUnit.SECONDS);
      assertThatThrownBy(() -> session.lock("l/work").lock())
          .isInstanceOf(LeaseLostException.class);
    }
  }

  @Test
  void workUnderALockReturnsItsResultAndReleasesTheLock() throws Exception {
    try (Session session = client.openSession(TTL)) {
      DistributedLock lock = session.lock("l/result");
      assertThat(lock.<String>runWhileHeld(own -> "done")).isEqualTo("done");
      assertThat(lock.isHeld()).isFalse();
      assertThatThrownBy(
              () ->
                  lock.runWhileHeld(
                      own -> {
                        throw new IllegalStateException("of its own");
                      }))
          .hasMessage("of its own");
      assertThat(lock.isHeld()).isFalse();
    }
  }

  @Test
  @Tag("tools")
  void locksWithTheirOwnLeasesQueueWithEtcdctlAndEndTheirLeases() throws Exception {
    Etcdctl.assumeInstalled();
    Hold first = client.tryHold("l/mixed", Duration.ZERO, TTL).orElseThrow();
    try (ChildProcess between = Etcdctl.start(cluster.endpoints(), "lock", "l/mixed", "true")) {
      awaitQueue("l/mixed/", 2);
      List<CompletableFuture<Optional<Hold>>> waiting = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        waiting.add(Background.call(() -> client.tryHold("l/mixed", SOON, TTL)));
      }
      awaitQueue("l/mixed/", 22);
      List<Long> leases = entries("l/mixed/").stream().map(KeyEntry::leaseId).toList();
      assertThat(waiting).noneMatch(CompletableFuture::isDone);

      List<Long> tokens = new CopyOnWriteArrayList<>();
      List<CompletableFuture<Boolean>> released =
          waiting.stream()
              .map(
                  one ->
                      one.thenApply(Optional::orElseThrow)
                          .thenApply(hold -> tokens.add(hold.fencingToken()) && hold.release()))
              .toList();
      assertThat(first.release()).isTrue();

      assertThat(released).allMatch(CompletableFuture::join);
      assertThat(tokens).isSorted().doesNotHaveDuplicates();
      assertThat(between.awaitExit(SOON)).isZero();
      Conditions.await(
          "the leases end",
          SOON,
          () -> client.leases().list().stream().noneMatch(leases::contains));
    }
  }

  @Test
  void aLockWithItsOwnLeaseTakesTwoLogEntries() throws Exception {
    assumeTrue(server == Server.LEASEHOLD, "etcd's recipe takes four");
    long before = logIndex();

    for (int i = 0; i < 30; i++) {
      assertThat(client.tryHold("l/counted", Duration.ZERO, SOON).orElseThrow().release()).isTrue();
    }

    // The leases of other tests may expire meanwhile.
    assertThat(logIndex() - before).isBetween(60L, 75L);
  }

  @Test
  @Tag("tools")
  void lostAnswersCostNeitherTheLockNorItsRelease() throws Exception {
    assumeTrue(server == Server.LEASEHOLD, "etcd remembers no release");
    try (NetworkLink link = new NetworkLink(cluster.follower().clientPort());
        LeaseClient linked = LeaseClient.builder(link.endpoint()).discoverMembers(false).build()) {
      linked.tryHold("l/unanswered", Duration.ZERO, SOON).orElseThrow().close();
      link.dropAnswers();
      var taking = Background.call(() -> linked.tryHold("l/unanswered", Duration.ZERO, SOON));
      awaitQueue("l/unanswered/", 1);
      long token = entries("l/unanswered/").get(0).createRevision();
      assertThat(taking).isNotDone();
      link.disconnect();
      Hold hold = taking.get().orElseThrow();
      assertThat(hold.fencingToken()).isEqualTo(token);

      link.dropAnswers();
      CompletableFuture<Boolean> releasing = CompletableFuture.supplyAsync(hold::release);
      awaitQueue("l/unanswered/", 0);
      assertThat(releasing).isNotDone();
      link.disconnect();

      assertThat(releasing.get()).isTrue();
    }
  }

  private long logIndex() {
    return client.cluster().reports().stream()
        .flatMap(report -> report.status().stream())
        .mapToLong(MemberStatus::logIndex)
        .max()
        .orElseThrow();
  }

  @Test
  void aLockInANamespaceIsBrokenThroughItsFullName() throws Exception {
    try (LeaseClient inside =
        LeaseClient.builder(cluster.endpoints()).namespace("l/team/").name("inside").build()) {
      Hold hold = inside.tryHold("job", Duration.ZERO, Duration.ofMinutes(5)).orElseThrow();
      assertThat(client.holder("l/team/job").orElseThrow().name()).isEqualTo("inside");

      assertThat(client.breakLock("l/team/job")).isTrue();

      assertThat(hold.lost().get(20, TimeUnit.SECONDS)).isEqualTo(LossReason.REVOKED);
      assertThat(inside.tryHold("job", Duration.ZERO, TTL).orElseThrow().release()).isTrue();
    }
  }

  @Test
  @Tag("tools")
  void aLockOfEtcdctlExcludesOursAndTheOtherWayRound() throws Exception {
    Etcdctl.assumeInstalled();
    try (Session session = client.openSession(TTL)) {
      DistributedLock lock = session.lock("l/etcdctl");
      lock.lock();
      try (ChildProcess etcdctl = Etcdctl.start(cluster.endpoints(), "lock", "l/etcdctl")) {
        awaitQueue("l/etcdctl/", 2);
        assertThat(etcdctl.output()).isEmpty();
        lock.unlock();
        etcdctl.awaitOutput("l/etcdctl/");
        assertThat(lock.tryLock()).isFalse();
        etcdctl.signal("INT");
        assertThat(lock.tryLock(SOON)).isTrue();
        assertThat(etcdctl.awaitExit(SOON)).isZero();
      }
    }
  }
}
