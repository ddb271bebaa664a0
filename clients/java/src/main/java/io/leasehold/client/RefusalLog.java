package io.leasehold.client;

import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs one warning when the cluster keeps rejecting a request, and one line when that stops. Any
 * thread.
 */
final class RefusalLog {
  private static final Logger LOG = LoggerFactory.getLogger(RefusalLog.class);

  private final String what;
  private final AtomicBoolean isRefused = new AtomicBoolean();

  /** {@code what} names the requested resource, such as "the lease of a session". */
  RefusalLog(String what) {
    this.what = what;
  }

  /** Records a failure. Logs only rejections; the request layer logs outages. */
  void failed(Throwable failure) {
    Throwable cause = failure.getCause();
    Throwable end = failure instanceof CompletionException && cause != null ? cause : failure;
    // A lease that is gone is replaced.
    boolean isRefusal = end instanceof RefusedException && !(end instanceof LeaseNotFoundException);
    if (isRefusal && isRefused.compareAndSet(false, true)) {
      LOG.warn("the cluster refuses {}; the client goes on asking", what, end);
    }
  }

  /** Records that the request succeeded. */
  void succeeded() {
    if (isRefused.get() && isRefused.compareAndSet(true, false)) {
      LOG.info("the cluster no longer refuses {}", what);
    }
  }
}
