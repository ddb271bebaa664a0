package io.leasehold.client;

/**
 * Reports that a lease was lost, with everything held under it, or that a lock's key was deleted.
 * Also thrown while the lease is {@link LeaseState#AT_RISK}, when work was interrupted for that or
 * must not begin.
 */
public final class LeaseLostException extends LeaseholdException {
  private static final long serialVersionUID = 1;

  private final LossReason reason;

  public LeaseLostException(String message, LossReason reason) {
    super(message, null);
    this.reason = reason;
  }

  /** Returns why it was lost, or will be unless a renewal is answered. */
  public LossReason reason() {
    return reason;
  }
}
