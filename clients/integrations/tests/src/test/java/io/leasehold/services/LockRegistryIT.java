package io.leasehold.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseLostException;
import io.leasehold.spring.integration.LeaseLock;
import io.leasehold.spring.integration.LeaseLockRegistry;
import io.leasehold.testkit.LeaseholdCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.util.CheckedRunnable;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** Tests Spring Integration's locks, with separate clients acting as two processes. */
@Timeout(120)
@SuppressWarnings("LockNotBeforeTry") // what is locked here ends with its registry
@Tag("tools")
final class LockRegistryIT {
  @RegisterExtension static final LeaseholdCluster cluster = LeaseholdCluster.of(1);

  private static final Duration TTL = Duration.ofSeconds(3);

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private LeaseClient client;
  private LeaseClient otherClient;
  private LeaseLockRegistry registry;
  private LeaseLockRegistry other;
  private String key;

  @BeforeEach
  void startBothProcesses(TestInfo test) {
    key = test.getDisplayName();
    client = connect();
    otherClient = connect();
    registry = new LeaseLockRegistry(client, "locks/", TTL);
    other = new LeaseLockRegistry(otherClient);
  }

  private static LeaseClient connect() {
    return LeaseClient.builder()
        .endpoints(cluster.endpoints())
        .requestTimeout(Duration.ofSeconds(2))
        .build();
  }

  @AfterEach
  void stopBothProcesses() {
    threads.shutdownNow();
    registry.close();
    other.close();
    client.close();
    otherClient.close();
  }

  private boolean isFree() {
    Lock lock = other.obtain(key);
    if (lock.tryLock()) {
      lock.unlock();
      return true;
    }
    return false;
  }

  private void awaitFree() {
    await().atMost(Duration.ofSeconds(20)).until(this::isFree);
  }

  @Test
  void aLockExcludesOtherProcessesUntilItIsUnlocked() throws Exception {
    for (int i = 0; i < 10; i++) {
      LeaseLock lock = registry.obtain(key);
      lock.lockInterruptibly();
      assertThat(isFree()).isFalse();
      lock.unlock();
      assertThat(isFree()).isTrue();
    }
  }

  @Test
  void sameKeyReturnsTheSameReentrantLock() throws Exception {
    LeaseLock lock = registry.obtain(key);
    assertThat(registry.obtain(key)).isSameAs(lock);
    assertThat(registry.obtain("another")).isNotSameAs(lock);
    lock.lock();
    assertThat(lock.tryLock()).isTrue();
    assertThat(lock.tryLock(1, TimeUnit.SECONDS)).isTrue();
    lock.unlock();
    lock.unlock();
    assertThat(isFree()).isFalse();
    lock.unlock();
    assertThat(isFree()).isTrue();
  }

  @Test
  void withARenewalSchedulerATimeToLiveEndsNoLock() {
    registry.setRenewalTaskScheduler(new ThreadPoolTaskScheduler());
    LeaseLock lock = registry.obtain(key);
    lock.lock(Duration.ofNanos(1));
    assertThat(isFree()).isFalse();
    lock.unlock();
  }

  @Test
  void onlyTheHolderCanUnlock() throws Exception {
    LeaseLock lock = registry.obtain(key);
    lock.lock();
    Future<Boolean> taking =
        threads.submit(() -> registry.obtain(key).tryLock(100, TimeUnit.MILLISECONDS));
    assertThat(taking.get(20, TimeUnit.SECONDS)).isFalse();
    Future<?> unlocking = threads.submit(lock::unlock);
    assertThatThrownBy(() -> unlocking.get(20, TimeUnit.SECONDS))
        .hasCauseInstanceOf(IllegalMonitorStateException.class);
    lock.unlock();
  }

  @Test
  void waitingProcessAcquiresTheLockAfterUnlock() throws Exception {
    LeaseLock lock = registry.obtain(key);
    lock.lock();
    AtomicBoolean isTaken = new AtomicBoolean();
    Future<?> next =
        threads.submit(
            () -> {
              LeaseLock ofOther = other.obtain(key);
              ofOther.lock();
              isTaken.set(true);
              ofOther.unlock();
            });
    assertThatThrownBy(() -> next.get(300, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);
    assertThat(isTaken).isFalse();
    lock.unlock();
    assertThat(next.get(20, TimeUnit.SECONDS)).isNull();
    assertThat(isTaken).isTrue();
  }

  @Test
  void anInterruptEndsTheWaitAndLeavesNothingBehind() throws Exception {
    LeaseLock lock = registry.obtain(key);
    lock.lock();
    CountDownLatch begun = new CountDownLatch(1);
    Thread waiting =
        new Thread(
            () -> {
              begun.countDown();
              try {
                other.obtain(key).lockInterruptibly();
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            });
    waiting.start();
    begun.await();
    waiting.interrupt();
    waiting.join(Duration.ofSeconds(20).toMillis());
    assertThat(waiting.isAlive()).isFalse();
    lock.unlock();
    assertThat(isFree()).isTrue();
  }

  @Test
  void aLockWithATimeToLiveEndsUnlessItIsRenewed() throws Exception {
    LeaseLock lock = registry.obtain(key);
    assertThat(lock.tryLock(Duration.ZERO, Duration.ofSeconds(2))).isTrue();
    for (int i = 0; i < 5; i++) {
      registry.renewLock(key);
      await().pollDelay(Duration.ofMillis(500)).until(() -> !isFree());
    }
    registry.renewLock(key, Duration.ofMillis(1));
    awaitFree();
    assertThatThrownBy(() -> registry.renewLock(key)).isInstanceOf(IllegalStateException.class);
    // Another may have had it: the framework's registries say so in the same way.
    assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
    lock.lock(TTL);
    lock.unlock();
  }

  @Test
  void lockAcquiredByAnotherHolderIsNotReleased() {
    LeaseLock lock = registry.obtain(key);
    lock.lock(Duration.ofMillis(10));
    awaitFree();
    LeaseLock ofOther = other.obtain(key);
    ofOther.lock();
    assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
    assertThat(registry.obtain(key).tryLock()).isFalse();
    ofOther.unlock();
  }

  @Test
  void aLockThatIsNotHeldIsNotRenewed() {
    assertThatThrownBy(() -> registry.renewLock(key))
        .isInstanceOf(IllegalMonitorStateException.class);
    assertThatThrownBy(() -> registry.renewLock(key, TTL))
        .isInstanceOf(IllegalMonitorStateException.class);
  }

  @Test
  void expireUnusedEvictsOnlyLocksThatAreNotHeld() {
    LeaseLock held = registry.obtain(key);
    held.lock();
    LeaseLock unused = registry.obtain("unused");
    registry.expireUnusedOlderThan(Duration.ofHours(1).toMillis());
    assertThat(registry.obtain("unused")).isSameAs(unused);
    registry.expireUnusedOlderThan(0);
    assertThat(registry.obtain("unused")).isNotSameAs(unused);
    assertThat(registry.obtain(key)).isSameAs(held);
    held.unlock();
  }

  @Test
  void workIsInterruptedBeforeItsLockIsLost() throws Exception {
    CountDownLatch begun = new CountDownLatch(1);
    Future<?> working =
        threads.submit(
            () -> {
              registry.executeLocked(
                  key,
                  () -> {
                    begun.countDown();
                    new CountDownLatch(1).await();
                  });
              return true;
            });
    begun.await();
    cluster.members().forEach(cluster::pause);
    assertThatThrownBy(() -> working.get(20, TimeUnit.SECONDS))
        .isInstanceOf(ExecutionException.class)
        .hasCauseInstanceOf(LeaseLostException.class)
        .hasMessageContaining("at risk");
  }

  @Test
  void executeLockedPropagatesResultsAndExceptions() throws Exception {
    assertThatThrownBy(
            () ->
                registry.executeLocked(
                    key,
                    (CheckedRunnable<IOException>)
                        () -> {
                          throw new IOException("on purpose");
                        }))
        .isInstanceOf(IOException.class);
    String result = registry.executeLocked(key, Duration.ofSeconds(5), () -> "done");
    assertThat(result).isEqualTo("done");
    LeaseLock ofOther = other.obtain(key);
    ofOther.lock();
    assertThatThrownBy(() -> registry.executeLocked(key, Duration.ofMillis(50), () -> "late"))
        .isInstanceOf(TimeoutException.class);
    ofOther.unlock();
  }

  @Test
  void lockBlocksThroughALeaseLossUntilTheClusterRecovers() throws Exception {
    LeaseLock lock = registry.obtain(key);
    lock.lock();
    cluster.members().forEach(cluster::pause);
    await().atMost(Duration.ofSeconds(20)).pollInSameThread().until(this::isLost);
    assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
    Future<?> again = threads.submit(() -> registry.obtain(key).lock());
    cluster.restore();
    assertThat(again.get(60, TimeUnit.SECONDS)).isNull();
  }

  /** Whether this thread has lost the lock: then that cannot be renewed. */
  private boolean isLost() {
    try {
      registry.renewLock(key);
      return false;
    } catch (IllegalStateException e) {
      return true;
    }
  }

  @Test
  void theFrameworksOwnLeaderInitiatorWorksWithTheRegistry() {
    LockRegistryLeaderInitiator initiator =
        new LockRegistryLeaderInitiator(registry, new DefaultCandidate("one", key));
    initiator.setApplicationEventPublisher(event -> {});
    initiator.start();
    await().until(() -> initiator.getContext().isLeader());
    assertThat(isFree()).isFalse();
    initiator.stop();
    awaitFree();
  }

  @Test
  void aClosedRegistryReleasesItsLocksAndGrantsNoMore() {
    LeaseLock lock = registry.obtain(key);
    lock.lock();
    registry.close();
    assertThat(isFree()).isTrue();
    assertThatThrownBy(() -> registry.obtain("more").lock()).isInstanceOf(LeaseLostException.class);
  }
}
