package io.leasehold.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leasehold.client.KeptLease;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseLostException;
import io.leasehold.shedlock.LeaseLockProvider;
import io.leasehold.testkit.LeaseholdCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockExtender;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests ShedLock's locks, with separate clients acting as two processes. */
@Timeout(120)
@Tag("tools")
final class ShedLockIT {
  @RegisterExtension static final LeaseholdCluster cluster = LeaseholdCluster.of(1);

  private static final Duration LONG = Duration.ofMinutes(5);
  private static final Duration NONE = Duration.ZERO;

  private LeaseClient client;
  private LeaseClient otherClient;
  private LeaseLockProvider provider;
  private LeaseLockProvider other;

  /** The lock's name, another one for each test. */
  private String job;

  @BeforeEach
  void startBothProcesses(TestInfo test) {
    job = test.getDisplayName();
    client = connect();
    otherClient = connect();
    provider = LeaseLockProvider.builder(client).ttl(Duration.ofSeconds(3)).build();
    other = new LeaseLockProvider(otherClient);
  }

  private static LeaseClient connect() {
    return LeaseClient.builder()
        .endpoints(cluster.endpoints())
        .requestTimeout(Duration.ofSeconds(2))
        .build();
  }

  @AfterEach
  void stopBothProcesses() {
    client.close();
    otherClient.close();
  }

  private LockConfiguration configuration(Duration atMost, Duration atLeast) {
    return new LockConfiguration(ClockProvider.now(), job, atMost, atLeast);
  }

  private SimpleLock take(Duration atMost, Duration atLeast) {
    return provider.lock(configuration(atMost, atLeast)).orElseThrow();
  }

  private boolean isFree() {
    Optional<SimpleLock> lock = other.lock(configuration(LONG, NONE));
    lock.ifPresent(SimpleLock::unlock);
    return lock.isPresent();
  }

  private void awaitFree() {
    await().atMost(Duration.ofSeconds(20)).until(this::isFree);
  }

  @Test
  void aJobHoldsItsLockUntilItReleasesIt() {
    for (int i = 0; i < 10; i++) {
      SimpleLock lock = take(LONG, NONE);
      assertThat(isFree()).isFalse();
      assertThat(provider.lock(configuration(LONG, NONE))).isEmpty();
      lock.unlock();
      assertThat(isFree()).isTrue();
    }
  }

  @Test
  void locksWithDifferentNamesAreIndependent() {
    SimpleLock lock = take(LONG, NONE);
    LockConfiguration another = new LockConfiguration(ClockProvider.now(), job + "-2", LONG, NONE);
    provider.lock(another).orElseThrow().unlock();
    lock.unlock();
  }

  @Test
  void lockExpiresAfterLockAtMostForAndPassesToAnotherHolder() {
    SimpleLock lock = take(Duration.ofMillis(50), NONE);
    awaitFree();
    SimpleLock ofOther = other.lock(configuration(LONG, NONE)).orElseThrow();
    // What another holds is not released.
    lock.unlock();
    assertThat(provider.lock(configuration(LONG, NONE))).isEmpty();
    ofOther.unlock();
  }

  @Test
  void lockAtLeastForOutlivesTheClient() {
    long begin = System.nanoTime();
    take(LONG, Duration.ofSeconds(2)).unlock();
    client.close();
    assertThat(isFree()).isFalse();
    awaitFree();
    assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThan(Duration.ofSeconds(2));
  }

  @Test
  void liveClientReleasesAfterLockAtLeastForWithoutWaitingForAnExpiry() {
    Duration atLeast = Duration.ofMillis(2100);
    long begin = System.nanoTime();
    take(LONG, atLeast).unlock();
    assertThat(isFree()).isFalse();
    long leaseId = otherClient.holder("shedlock/" + job).orElseThrow().leaseId();

    // The lease cannot expire while the test renews it, so only the client can free the lock.
    KeptLease renewed = otherClient.leases().keepAlive(leaseId, event -> {});
    awaitFree();
    renewed.close();
    assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThanOrEqualTo(atLeast);
  }

  @Test
  void anExtendedLockIsHeldForLonger() {
    SimpleLock lock = take(Duration.ofSeconds(2), NONE);
    SimpleLock longer = lock.extend(LONG, NONE).orElseThrow().extend(LONG, NONE).orElseThrow();
    await().pollDelay(Duration.ofMillis(2200)).until(() -> !isFree());
    assertThatThrownBy(lock::unlock).isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> lock.extend(LONG, NONE)).isInstanceOf(IllegalStateException.class);
    longer.unlock();
    assertThat(isFree()).isTrue();
  }

  @Test
  void extensionMaySetLockAtLeastFor() {
    take(LONG, NONE).extend(LONG, LONG).orElseThrow().unlock();
    assertThat(isFree()).isFalse();
  }

  @Test
  void lockIsNotRenewedPastLockAtMostForAndTheJobIsNotInterrupted() {
    Duration time = Duration.ofSeconds(3);
    long renewals = client.statistics().renewalsSent();
    SimpleLock lock = take(time, time);
    awaitFree();

    assertThat(client.statistics().renewalsSent()).isEqualTo(renewals);
    assertThat(Thread.interrupted()).isFalse();
    lock.unlock();
  }

  @Test
  void extendedLockAtLeastForOutlivesTheClient() {
    SimpleLock unused = take(LONG, NONE).extend(LONG, LONG).orElseThrow();
    client.close();
    assertThat(isFree()).isFalse();
  }

  @Test
  void expiredOrReleasedLockCannotBeExtended() {
    SimpleLock lock = take(Duration.ofMillis(2), NONE);
    awaitFree();
    assertThat(lock.extend(LONG, NONE)).isEmpty();
    assertThat(isFree()).isTrue();
    SimpleLock unlocked = take(LONG, NONE);
    unlocked.unlock();
    assertThatThrownBy(() -> unlocked.extend(LONG, NONE)).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void aJobHasATokenThatGrowsWithEachHolder() {
    SimpleLock first = take(LONG, NONE);
    long token = provider.requireHeld(job);
    first.unlock();
    assertThatThrownBy(() -> provider.requireHeld(job)).isInstanceOf(IllegalStateException.class);
    SimpleLock second = take(LONG, NONE);
    assertThat(provider.requireHeld(job)).isGreaterThan(token);
    second.unlock();
  }

  @Test
  void aJobIsInterruptedBeforeItsLockIsLost() throws Exception {
    CountDownLatch begun = new CountDownLatch(1);
    CompletableFuture<Boolean> wasHeld = new CompletableFuture<>();
    Thread working =
        new Thread(
            () ->
                executor()
                    .executeWithLock(
                        (Runnable)
                            () -> {
                              begun.countDown();
                              try {
                                new CountDownLatch(1).await();
                              } catch (InterruptedException e) {
                                boolean unused = wasHeld.complete(isHeldAtRisk());
                              }
                            },
                        configuration(LONG, NONE)));
    working.start();
    begun.await();
    cluster.members().forEach(cluster::pause);
    assertThat(wasHeld.get(20, TimeUnit.SECONDS)).isTrue();
    cluster.restore();
    working.join();
  }

  /** The token is refused from when the lock is at risk, but the lock is not yet lost. */
  private boolean isHeldAtRisk() {
    try {
      long unused = provider.requireHeld(job);
      return false;
    } catch (LeaseLostException e) {
      return e.getMessage().contains("at risk");
    }
  }

  @Test
  void overdueJobIsInterruptedIfConfigured() throws Exception {
    LeaseLockProvider strict = LeaseLockProvider.builder(client).interruptOverdueJobs().build();
    SimpleLock lock = strict.lock(configuration(Duration.ofMillis(100), NONE)).orElseThrow();
    assertThatThrownBy(() -> new CountDownLatch(1).await())
        .isInstanceOf(InterruptedException.class);
    lock.unlock();
    assertThat(Thread.currentThread().isInterrupted()).isFalse();
  }

  private LockingTaskExecutor executor() {
    return new DefaultLockingTaskExecutor(provider);
  }

  @Test
  void aRunningJobExtendsItsOwnLock() {
    executor()
        .executeWithLock(
            (Runnable)
                () -> {
                  LockExtender.extendActiveLock(LONG, NONE);
                  await().pollDelay(Duration.ofMillis(2200)).until(() -> !isFree());
                },
            configuration(Duration.ofSeconds(2), NONE));
    assertThat(isFree()).isTrue();
  }

  @Test
  void jobsOfManyThreadsAndProcessesDoNotOverlap() throws Exception {
    int runs = 15;
    // Read and written in two steps: what two do at once is lost.
    AtomicInteger count = new AtomicInteger();
    ExecutorService threads = Executors.newFixedThreadPool(4);
    List<Future<?>> jobs = new ArrayList<>();
    for (int thread = 0; thread < 4; thread++) {
      LockingTaskExecutor executor =
          new DefaultLockingTaskExecutor(thread % 2 == 0 ? provider : other);
      jobs.add(
          threads.submit(
              () -> {
                AtomicInteger done = new AtomicInteger();
                while (done.get() < runs) {
                  executor.executeWithLock(
                      (Runnable)
                          () -> {
                            int before = count.get();
                            LockSupport.parkNanos(1_000_000);
                            count.set(before + 1);
                            done.incrementAndGet();
                          },
                      configuration(LONG, Duration.ofMillis(2)));
                }
              }));
    }
    for (Future<?> one : jobs) {
      one.get(60, TimeUnit.SECONDS);
    }
    threads.shutdown();
    assertThat(count).hasValue(4 * runs);
  }
}
