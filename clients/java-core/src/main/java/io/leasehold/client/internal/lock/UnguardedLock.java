package io.leasehold.client.internal.lock;

import io.leasehold.client.LeaseLostException;
import io.leasehold.client.TransactionFramework;
import io.leasehold.client.internal.EnclosingTransactions;
import java.util.Optional;

/**
 * Checks the transactions of a thread that has taken a lock without passing its work to the client.
 * That thread's.
 */
public final class UnguardedLock implements TransactionFramework.CommitCheck {
  private final HeldKey held;
  private final boolean belongsToThread;

  private UnguardedLock(HeldKey held, boolean belongsToThread) {
    this.held = held;
    this.belongsToThread = belongsToThread;
  }

  /** Reports a lock that this thread must unlock itself. */
  public static void ofThread(HeldKey held) {
    new UnguardedLock(held, true).report();
  }

  /** Reports a hold, which this thread may pass on or abandon before it serves other requests. */
  public static void ofHold(HeldKey held) {
    new UnguardedLock(held, false).report();
  }

  private void report() {
    if (held.guardsDatabase()) {
      EnclosingTransactions.framework().addCheck(this);
      held.refreshCachedData();
    }
  }

  @Override
  public Optional<Runnable> begin() {
    if (held.releaser() != null || !(belongsToThread || held.isHeld())) {
      return Optional.empty();
    }
    long riskMark = held.stops().riskMark();
    return Optional.of(
        () -> {
          if (Thread.currentThread().equals(held.releaser())) {
            throw new LeaseLostException(
                "lock "
                    + held.name()
                    + " was released before the commit; release it after the transaction",
                held.reason());
          }
          if (belongsToThread || !hasEndedElsewhere()) {
            held.stops().requireCommittable(riskMark);
          }
        });
  }

  /** Such an end is planned, and suggests that the transaction has nothing to do with the hold. */
  private boolean hasEndedElsewhere() {
    return held.releaser() != null || held.isOverLimit();
  }
}
