package io.leasehold.tls.port;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.leasehold.net.LogThrottle;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the successful and failed TLS handshakes of a port, and logs the failed ones. Any thread.
 */
final class HandshakeLog {
  private static final Logger LOG = LoggerFactory.getLogger(HandshakeLog.class);

  /** So much of a reason tells its kind; names and bytes that a client chooses come later. */
  private static final int KIND_CHARS = 18;

  private static final int KINDS_MAX = 32;

  private final String port;
  private final LongSupplier nanoTime;

  @GuardedBy("this")
  private final Map<String, LogThrottle> failures = new HashMap<>();

  private final LogThrottle plainTexts;
  private final LogThrottle crowds;
  private final LongAdder succeeded = new LongAdder();
  private final LongAdder failed = new LongAdder();
  private final AtomicInteger inPlainText = new AtomicInteger();

  /**
   * @param port the port's name in log messages
   */
  HandshakeLog(String port, LongSupplier nanoTime) {
    this.port = port;
    this.nanoTime = nanoTime;
    this.plainTexts = new LogThrottle(nanoTime);
    this.crowds = new LogThrottle(nanoTime);
  }

  void succeeded() {
    succeeded.increment();
  }

  void failed(Channel connection, Throwable cause) {
    failed.increment();
    String reason = reason(cause);
    long others = throttleOf(reason).next();
    if (others != LogThrottle.SILENT) {
      LOG.warn(
          "{}: TLS handshake with {} failed: {}{}",
          port,
          connection.remoteAddress(),
          reason,
          LogThrottle.suppressed(others));
    }
  }

  /** Returns the throttle of a reason's kind. Kinds beyond the limit share one. */
  synchronized LogThrottle throttleOf(String reason) {
    String kind = reason.substring(0, Math.min(reason.length(), KIND_CHARS));
    boolean hasRoom = failures.size() < KINDS_MAX || failures.containsKey(kind);
    return failures.computeIfAbsent(hasRoom ? kind : "", any -> new LogThrottle(nanoTime));
  }

  /** Returns the innermost reason, which is the one that names what is wrong. */
  private static String reason(Throwable cause) {
    Throwable innermost = cause;
    while (innermost.getCause() != null) {
      innermost = innermost.getCause();
    }
    return String.valueOf(
            innermost.getMessage() == null ? innermost.toString() : innermost.getMessage())
        .replaceAll("\\s+", " ");
  }

  /** Records a client rejected for using plain text. */
  void plainTextRefused(Channel connection) {
    failed.increment();
    long others = plainTexts.next();
    if (others != LogThrottle.SILENT) {
      LOG.warn(
          "{}: {} sent plain text to a TLS port; the client must use https://{}",
          port,
          connection.remoteAddress(),
          LogThrottle.suppressed(others));
    }
  }

  /** Records a client rejected because the handshake queue is full. */
  void crowded(Channel connection) {
    failed.increment();
    long others = crowds.next();
    if (others != LogThrottle.SILENT) {
      LOG.warn(
          "{}: refused {}: {} connections are waiting for their TLS handshakes{}",
          port,
          connection.remoteAddress(),
          HandshakeLimiter.WAITING_MAX,
          LogThrottle.suppressed(others));
    }
  }

  /** Counts a connection in plain text for as long as it is open. */
  void inPlainText(Channel connection) {
    inPlainText.incrementAndGet();
    var unused = connection.closeFuture().addListener(closed -> inPlainText.decrementAndGet());
  }

  long handshakesSucceeded() {
    return succeeded.sum();
  }

  long handshakesFailed() {
    return failed.sum();
  }

  int openInPlainText() {
    return inPlainText.get();
  }
}
