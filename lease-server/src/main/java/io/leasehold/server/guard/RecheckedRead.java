package io.leasehold.server.guard;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.leasehold.server.call.EtcdError;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Fails a read whose admission no longer holds when it responds. A member that is behind learns of
 * new users and revoked permissions only at the read's barrier, and a stream may outlast them. Any
 * thread.
 */
final class RecheckedRead<Q, A> extends RefusableCall<Q, A> {
  private final BooleanSupplier isAdmitted;
  private final Supplier<@Nullable EtcdError> laterRefusal;

  @GuardedBy("this")
  private boolean hasResponded;

  private volatile boolean isRefused;

  /**
   * @param isAdmitted decides on the first response
   * @param laterRefusal decides on each further response
   */
  RecheckedRead(
      ServerCall<Q, A> call,
      BooleanSupplier isAdmitted,
      Supplier<@Nullable EtcdError> laterRefusal) {
    super(call);
    this.isAdmitted = isAdmitted;
    this.laterRefusal = laterRefusal;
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
    EtcdError refusal = hasResponded ? laterRefusal.get() : firstRefusal();
    hasResponded = true;
    if (refusal != null) {
      isRefused = true;
      super.close(refusal.status(), new Metadata());
    }
  }

  /** The client may well have the permission, so the error is one that it retries. */
  private @Nullable EtcdError firstRefusal() {
    return isAdmitted.getAsBoolean() ? null : EtcdError.BEHIND;
  }

  /** A refused call takes any message, so that a backup does not wait for its client. */
  @Override
  public boolean isReady() {
    return isRefused || super.isReady();
  }
}
