package io.leasehold.tls.port;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.tls.FileContents;
import io.leasehold.tls.SelfSignedFiles;
import io.leasehold.tls.TlsException;
import io.leasehold.tls.TlsMaterial;
import io.leasehold.tls.TlsSettings;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads the certificates and keys of a port when their files change. Valid new files apply from
 * the next connection on; otherwise the old ones stay in use and the reason is logged.
 *
 * <p>Polls the files on the given thread; any thread may query.
 */
final class ReloadingTlsContexts {
  private static final Logger LOG = LoggerFactory.getLogger(ReloadingTlsContexts.class);

  private static final long CHECK_MILLIS = 2000;

  private final String port;
  private final TlsSettings settings;
  private final InstantSource clock;
  private final LongAdder loaded = new LongAdder();
  private final LongAdder refused = new LongAdder();
  private volatile TlsContexts current;
  private volatile Consumer<TlsContexts> listener = changed -> {};

  /** The file contents last loaded or rejected. */
  @GuardedBy("this")
  private FileContents judged;

  /** The file contents at the last poll. */
  @GuardedBy("this")
  private FileContents seen;

  /** The date of the overdue revocation list that was last logged. */
  @GuardedBy("this")
  private @Nullable Instant named;

  /**
   * Reads the files.
   *
   * @param port the port's name in log messages
   * @throws TlsException if one of them cannot be used
   */
  ReloadingTlsContexts(String port, TlsSettings settings, InstantSource clock) throws TlsException {
    this.port = port;
    this.settings = settings;
    this.clock = clock;
    refreshSelfSigned();
    this.seen = FileContents.read(settings.files().all());
    this.judged = seen;
    this.current = TlsContexts.of(settings, TlsMaterial.of(settings.files(), seen));
    if (hasExpired(current)) {
      LOG.error("{}: {}", port, expiry(current));
    }
    warnOfOverdueList();
  }

  /** Starts polling the files. */
  void watch(ScheduledExecutorService thread) {
    var unused =
        thread.scheduleWithFixedDelay(
            this::checkSafely, CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Sets the listener that is notified of new contexts before any connection uses them. */
  void onChange(Consumer<TlsContexts> told) {
    listener = told;
  }

  TlsContexts current() {
    return current;
  }

  private void checkSafely() {
    try {
      check();
    } catch (RuntimeException e) {
      // An exception must not cancel later polls.
      LOG.error("{}: cannot check the TLS files for changes", port, e);
    }
  }

  /** Loads the files if their contents are new and unchanged since the last poll. */
  synchronized void check() {
    try {
      refreshSelfSigned();
    } catch (TlsException e) {
      LOG.error("{}: {}", port, e.getMessage());
    }
    FileContents now = FileContents.read(settings.files().all());
    // Files that still change are being written.
    if (now.equals(seen) && !now.equals(judged)) {
      judged = now;
      replace(now);
    }
    seen = now;
    warnOfOverdueList();
  }

  private void refreshSelfSigned() throws TlsException {
    SelfSignedFiles files = settings.selfSigned();
    if (files != null) {
      files.refresh(clock.instant());
    }
  }

  private void replace(FileContents contents) {
    try {
      TlsContexts next = TlsContexts.of(settings, TlsMaterial.of(settings.files(), contents));
      if (hasExpired(next) && !hasExpired(current)) {
        throw new TlsException(expiry(next));
      }
      if (next.isRefusedBy(current)) {
        LOG.warn(
            "{}: the new key is Ed25519. Other members refuse it until their own certificate or a trusted CA has such a key too",
            port);
      }
      current = next;
      listener.accept(next);
      loaded.increment();
      LOG.info(
          "{}: new connections use the new TLS files: {}, valid until {}; {}",
          port,
          next,
          notAfter(next),
          next.material().revocations());
    } catch (TlsException e) {
      refused.increment();
      LOG.error("{}: {}; the previous TLS files stay in use", port, e.getMessage());
    }
  }

  @GuardedBy("this")
  private void warnOfOverdueList() {
    Instant due = current.material().revocations().nextUpdate();
    if (isListOverdue() && due != null && !due.equals(named)) {
      named = due;
      LOG.warn(
          "{}: revocation list {} is past its next update time ({}); it is still being enforced",
          port,
          settings.files().revocations(),
          due);
    }
  }

  private boolean hasExpired(TlsContexts contexts) {
    return notAfter(contexts).isBefore(clock.instant());
  }

  private String expiry(TlsContexts contexts) {
    return expiry(settings.files().certificate(), notAfter(contexts));
  }

  static String expiry(Path certificate, Instant end) {
    return certificate + ": the certificate expired on " + end + "; replace it";
  }

  private static Instant notAfter(TlsContexts contexts) {
    return contexts.material().own().certificate().getNotAfter().toInstant();
  }

  /** Returns the expiry time of the certificate in use. */
  Instant notAfter() {
    return notAfter(current);
  }

  /** Returns whether the revocation list in use should have been replaced by now. */
  boolean isListOverdue() {
    return current.material().revocations().isOverdue(clock.instant());
  }

  /** Returns how often new files were loaded. */
  long loaded() {
    return loaded.sum();
  }

  /** Returns how often new files were refused. */
  long refused() {
    return refused.sum();
  }
}
