package io.leasehold.server.guard;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.leasehold.server.auth.AccessChecker;
import io.leasehold.server.call.EtcdError;

/**
 * Fails a read that was admitted without a permission check, if checks are enabled before its first
 * response. A member that is behind learns of them only at the read's barrier. Any thread.
 */
final class UncheckedRead<Q, A> extends RefusableCall<Q, A> {
  private final AccessChecker access;

  @GuardedBy("this")
  private boolean hasResponded;

  private volatile boolean isRefused;

  UncheckedRead(ServerCall<Q, A> call, AccessChecker access) {
    super(call);
    this.access = access;
  }

  @Override
  public synchronized void sendMessage(A message) {
    if (!hasResponded && access.isOn()) {
      isRefused = true;
      // The client may well have the permission, so the error is one that it retries.
      close(EtcdError.BEHIND.status(), new Metadata());
    }
    hasResponded = true;
    super.sendMessage(message);
  }

  /** A refused call takes any message, so that a backup does not wait for its client. */
  @Override
  public boolean isReady() {
    return isRefused || super.isReady();
  }
}
