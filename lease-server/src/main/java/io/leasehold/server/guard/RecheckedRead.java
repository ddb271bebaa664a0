package io.leasehold.server.guard;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.leasehold.server.call.EtcdError;
import java.util.function.BooleanSupplier;

/**
 * Fails a read whose admission no longer holds at its first response. A member that is behind
 * learns of new users and revoked permissions only at the read's barrier. Any thread.
 */
final class RecheckedRead<Q, A> extends RefusableCall<Q, A> {
  private final BooleanSupplier isAdmitted;

  @GuardedBy("this")
  private boolean hasResponded;

  private volatile boolean isRefused;

  RecheckedRead(ServerCall<Q, A> call, BooleanSupplier isAdmitted) {
    super(call);
    this.isAdmitted = isAdmitted;
  }

  @Override
  public synchronized void sendMessage(A message) {
    recheck();
    super.sendMessage(message);
  }

  @Override
  public synchronized void close(Status status, Metadata trailers) {
    // Such an error is a result too: it says that a user, a role or a revision does not exist.
    Status.Code code = status.getCode();
    if (code == Status.Code.FAILED_PRECONDITION || code == Status.Code.OUT_OF_RANGE) {
      recheck();
    }
    super.close(status, trailers);
  }

  @GuardedBy("this")
  private void recheck() {
    if (!hasResponded && !isAdmitted.getAsBoolean()) {
      isRefused = true;
      // The client may well have the permission, so the error is one that it retries.
      super.close(EtcdError.BEHIND.status(), new Metadata());
    }
    hasResponded = true;
  }

  /** A refused call takes any message, so that a backup does not wait for its client. */
  @Override
  public boolean isReady() {
    return isRefused || super.isReady();
  }
}
