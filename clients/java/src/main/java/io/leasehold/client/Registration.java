package io.leasehold.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.client.Operation.Put;
import io.leasehold.client.WatchEvent.Changed;
import io.leasehold.client.WatchEvent.Compacted;
import io.leasehold.client.internal.ClientContext;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a key, such as a service instance's entry, registered under a lease until this is closed.
 *
 * <p>Rewrites the key if it is deleted. If another client overwrites it, such as an instance with
 * the same ID, this stays unregistered until the key is deleted. Otherwise the two would overwrite
 * each other forever.
 */
public final class Registration implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Registration.class);
  private static final long RETRY_NANOS = Duration.ofMillis(500).toNanos();

  private final ClientContext core;
  private final Bytes key;
  private final Session session;
  private final RefusalLog refusals;

  /** Watches the key once it was written. */
  @GuardedBy("this")
  private @Nullable Watcher watcher;

  @GuardedBy("this")
  private Bytes value;

  /** The lease under which the key is known to exist; 0 for none. */
  private volatile long registeredLease;

  /** The revision of the latest known write of the key. */
  @GuardedBy("this")
  private long knownRevision;

  /** The history of {@link #knownRevision}. */
  @GuardedBy("this")
  private long knownHistory;

  /** Whether a write is in flight; the next one waits for it. */
  @GuardedBy("this")
  private boolean isWriting;

  /** Whether another write became necessary while one was in flight. */
  @GuardedBy("this")
  private boolean isToWriteAgain;

  private volatile boolean isClosed;

  private Registration(
      ClientContext core,
      Bytes key,
      Bytes value,
      Session session,
      long leaseId,
      long history,
      long revision) {
    this.core = core;
    this.key = key;
    this.value = value;
    this.session = session;
    this.refusals = new RefusalLog("to write " + key);
    this.registeredLease = leaseId;
    this.knownHistory = history;
    this.knownRevision = revision;
    if (revision != 0) {
      follow(history, revision);
    }
    session.addDirect(this::heard);
    if (session.leaseId() != leaseId) {
      // The lease was replaced or granted before this listener was added.
      write();
    }
  }

  private synchronized void follow(long history, long revision) {
    if (watcher == null && !isClosed) {
      watcher =
          core.watches().watch(KeyRange.of(key), history, revision + 1, this::heard, Runnable::run);
    }
  }

  /** Starts unregistered, and writes the key as soon as the cluster can be reached. */
  static Registration startSoon(ClientContext core, Bytes key, Bytes value, Duration ttl) {
    return new Registration(core, key, value, Session.start(core, ttl), 0, 0, 0);
  }

  static Registration start(ClientContext core, Bytes key, Bytes value, Duration ttl) {
    Session session = Session.open(core, ttl, OnLoss.GRANT_ANEW);
    long leaseId = session.leaseId();
    try {
      long history = core.histories().moves();
      long revision = core.keys().commit(write(key, value, leaseId)).revision();
      return new Registration(core, key, value, session, leaseId, history, revision);
    } catch (LeaseholdException e) {
      session.close();
      throw e;
    }
  }

  private static Txn write(Bytes key, Bytes value, long leaseId) {
    return Txn.when().then(new Put(key, value, leaseId)).repeatable();
  }

  /** Runs on the owner thread. */
  private void heard(LeaseEvent event) {
    if (event instanceof LeaseEvent.Granted) {
      write();
    }
  }

  /** Runs on the owner thread. */
  private void heard(WatchEvent event) {
    if (event instanceof Changed changed) {
      KeyChange last = changed.changes().get(changed.changes().size() - 1);
      if (last.isDeletion()) {
        gone();
      } else if (last.entry().leaseId() != session.leaseId()) {
        // Writes under this session's older leases precede the known revision; another client's
        // follow it.
        known(0, core.histories().moves(), last.entry().modRevision());
      }
    } else if (event instanceof Compacted) {
      gone();
    }
  }

  private void gone() {
    if (session.state() != LeaseState.LOST) {
      registeredLease = 0;
      write();
    }
  }

  private synchronized void known(long leaseId, long history, long revision) {
    if (history > knownHistory || (history == knownHistory && revision > knownRevision)) {
      knownHistory = history;
      knownRevision = revision;
      registeredLease = leaseId;
    }
  }

  /** Writes the key after any write in flight, so that the newest value is written last. */
  private void write() {
    Bytes now;
    synchronized (this) {
      if (isClosed) {
        return;
      }
      if (isWriting) {
        isToWriteAgain = true;
        return;
      }
      isWriting = true;
      now = value;
    }
    long leaseId = session.leaseId();
    long history = core.histories().moves();
    var unused =
        core.keys()
            .committed(write(key, now, leaseId))
            .whenComplete(
                (result, failure) -> {
                  boolean isStale = isStaleAfterWrite();
                  if (failure != null) {
                    refusals.failed(failure);
                  } else {
                    refusals.succeeded();
                    known(leaseId, history, result.revision());
                    follow(history, result.revision());
                  }
                  if (isStale) {
                    write();
                  } else if (failure != null
                      && (session.state() != LeaseState.LOST || session.leaseId() != leaseId)) {
                    LOG.debug("{} cannot be registered again yet", key, failure);
                    var unusedRetry =
                        core.owner().executeAt(core.clock().nanoTime() + RETRY_NANOS, this::write);
                  }
                });
  }

  private synchronized boolean isStaleAfterWrite() {
    boolean isStale = isToWriteAgain;
    isWriting = false;
    isToWriteAgain = false;
    return isStale;
  }

  /**
   * Changes the value. Returns at once: it is written as soon as the cluster can be reached. If
   * another client has written the key, the value is written when the key is free again.
   */
  public void update(String text) {
    boolean isToWrite;
    synchronized (this) {
      value = Bytes.of(text);
      isToWrite = isWriting || isRegistered();
    }
    if (isToWrite) {
      write();
    }
  }

  /** Returns whether the instance is registered, as far as this process knows. */
  public boolean isRegistered() {
    return registeredLease == session.leaseId() && session.state() != LeaseState.LOST;
  }

  /** Returns why the registration is not certain at the moment, or nothing if it is. */
  public Optional<LossReason> lossReason() {
    return session.lossReason();
  }

  /** Takes the registration back at once. */
  @Override
  public void close() {
    synchronized (this) {
      isClosed = true;
      if (watcher != null) {
        watcher.close();
      }
    }
    session.close();
  }
}
