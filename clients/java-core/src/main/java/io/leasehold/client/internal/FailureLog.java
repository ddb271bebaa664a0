package io.leasehold.client.internal;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.client.RefusedException;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs one warning when tasks of one kind begin to fail, and one line when all have recovered. A
 * refusal that follows an outage gets a warning of its own. Any thread.
 */
public final class FailureLog {
  private static final Logger LOG = LoggerFactory.getLogger(FailureLog.class);

  private final String what;

  @GuardedBy("this")
  private final Set<Object> failing = new HashSet<>();

  @GuardedBy("this")
  private boolean isRefused;

  /** {@code what} completes the words "the cluster refuses". */
  public FailureLog(String what) {
    this.what = what;
  }

  public synchronized void failed(Object task, Throwable failure) {
    Throwable cause = CallFutures.unwrapped(failure);
    if (cause instanceof RefusedException && !isRefused) {
      isRefused = true;
      LOG.warn("the cluster refuses {}; the client goes on asking: {}", what, cause.getMessage());
    } else if (failing.isEmpty()) {
      LOG.warn(
          "the cluster is not available {}; the client goes on asking: {}",
          purpose(),
          cause.toString());
    }
    LOG.debug("a request {} has failed", purpose(), cause);
    failing.add(task);
  }

  private String purpose() {
    return what.startsWith("to ") ? what : "for " + what;
  }

  public synchronized void succeeded(Object task) {
    if (failing.size() == 1 && failing.contains(task)) {
      LOG.info(
          "the cluster {}",
          isRefused ? "no longer refuses " + what : "is available again " + purpose());
    }
    forget(task);
  }

  /** Notes that a task is no longer needed. */
  public synchronized void forget(Object task) {
    failing.remove(task);
    isRefused &= !failing.isEmpty();
  }
}
