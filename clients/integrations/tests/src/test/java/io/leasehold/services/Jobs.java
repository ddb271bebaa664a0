package io.leasehold.services;

import io.leasehold.spring.boot.LeaseLocks;
import io.leasehold.spring.boot.Locked;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Provides methods that run under locks. */
class Jobs {
  private static final String ORDERS = "orders";

  private final LeaseLocks locks;
  private final AtomicInteger runs = new AtomicInteger();
  private final AtomicInteger ticks = new AtomicInteger();

  Jobs(LeaseLocks locks) {
    this.locks = locks;
  }

  @Locked("${no.such.property:tokens}")
  public long token() {
    return locks.fencingToken("tokens");
  }

  @Locked(value = "reports", atMost = "0s")
  public void runIfFree() {
    runs.incrementAndGet();
  }

  @Locked(value = "reports", maxWait = "1s")
  public String answerIfFree() {
    return "done";
  }

  public int runs() {
    return runs.get();
  }

  /** Completes after the commit, with whether this thread still has the lock then. */
  @Transactional
  @Locked(ORDERS)
  public CompletableFuture<Boolean> isHeldAfterCommit() {
    CompletableFuture<Boolean> isHeld = new CompletableFuture<>();
    TransactionSynchronizationManager.registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public void afterCompletion(int status) {
            boolean unused = isHeld.complete(locks.fencingToken(ORDERS) > 0);
          }
        });
    return isHeld;
  }

  @Scheduled(fixedDelay = 100)
  @SchedulerLock(name = "tick")
  public void tick() {
    ticks.incrementAndGet();
  }

  public int ticks() {
    return ticks.get();
  }
}
