package io.leasehold.client.internal.grpc;

import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs one warning when requests are no longer answered by any member, and one line when they are
 * again. Any thread.
 */
final class OutageLog {
  private static final Logger LOG = LoggerFactory.getLogger(OutageLog.class);

  private final AtomicBoolean isOut = new AtomicBoolean();

  /** Records that no member responded to a request. */
  void unanswered(String problem) {
    if (isOut.compareAndSet(false, true)) {
      LOG.warn("the cluster does not answer: {}", problem);
    }
  }

  /** Notes an answer, which may be a refusal. */
  void answered(String address) {
    // Read first: nearly always there is nothing to write.
    if (isOut.get() && isOut.compareAndSet(true, false)) {
      LOG.info("the cluster answers again, at {}", address);
    }
  }
}
