package io.leasehold.client;

/**
 * Reports that a lease or lock is lost or {@linkplain LeaseState#AT_RISK at risk}. Stop the work
 * that depends on it: another client may hold the lock now or soon. A lock is lost when its lease
 * ends or its key is deleted.
 */
public final class LeaseLostException extends LeaseholdException {
  private static final long serialVersionUID = 1;

  private final LossReason reason;

  public LeaseLostException(String message, LossReason reason) {
    super(message, null);
    this.reason = reason;
  }

  /** Returns why the lease or lock is lost or at risk. */
  public LossReason reason() {
    return reason;
  }
}
