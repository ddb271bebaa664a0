package io.leasehold.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.client.Operation.Put;
import io.leasehold.client.OperationResult.Found;
import io.leasehold.client.internal.CallFutures;
import io.leasehold.client.internal.KeptKeys;
import io.leasehold.client.internal.cluster.LockContext;
import io.leasehold.client.internal.cluster.ObservedRange;
import io.leasehold.client.internal.cluster.Retry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Keeps a key, such as a service instance's entry, registered under a lease until this is closed.
 *
 * <p>Rewrites the key if it is deleted. If another client overwrites it, such as an instance with
 * the same ID, this stays unregistered until the key is deleted. Otherwise the two would overwrite
 * each other forever. If this client keeps one key twice, the older registration writes it only
 * after the newer one is closed.
 */
public final class Registration implements AutoCloseable {

  private final LockContext context;
  private final Bytes key;
  private final Session session;
  private final Retry retry;
  private final ObservedRange observed;
  private final KeptKeys.Keeper keeper = this::writeIfPostponed;

  /** The key is watched once it was written. */
  @GuardedBy("this")
  private boolean isWatched;

  @GuardedBy("this")
  private Bytes value;

  /** The lease under which the key is known to exist; 0 for none. */
  private volatile long registeredLease;

  /** The revision of the latest known write of the key. */
  @GuardedBy("this")
  private long knownRevision;

  /** The incarnation of {@link #knownRevision}. */
  @GuardedBy("this")
  private long knownIncarnation;

  /** Whether a write is in flight; the next one waits for it. */
  @GuardedBy("this")
  private boolean isWriting;

  /** Whether another write became necessary while one was in flight. */
  @GuardedBy("this")
  private boolean isToWriteAgain;

  /** Whether a write was left to a newer registration of the same key. */
  @GuardedBy("this")
  private boolean isPostponed;

  private volatile boolean isClosed;

  private Registration(
      LockContext context,
      Bytes key,
      Bytes value,
      Session session,
      long leaseId,
      long incarnation,
      long revision) {
    this.context = context;
    this.key = key;
    this.value = value;
    this.session = session;
    this.observed =
        ObservedRange.onSharedStream(context.observableKeys(), KeyRange.of(key), new KeyListener());
    this.retry = new Retry(context.scheduler(), "to write " + key);
    this.registeredLease = leaseId;
    this.knownIncarnation = incarnation;
    this.knownRevision = revision;
    context.keys().keptKeys().add(key, keeper);
    if (revision != 0) {
      follow(incarnation, revision);
    }
    session.addDirect(this::heard);
    if (session.leaseId() != leaseId) {
      // The lease was replaced or granted before this listener was added.
      write();
    }
  }

  private synchronized void follow(long incarnation, long revision) {
    if (!isWatched) {
      isWatched = true;
      observed.watchAfter(incarnation, revision);
    }
  }

  /** Starts unregistered, and writes the key as soon as the cluster can be reached. */
  static Registration startSoon(LockContext context, Bytes key, Bytes value, Duration ttl) {
    return new Registration(context, key, value, Session.start(context, ttl), 0, 0, 0);
  }

  static Registration start(LockContext context, Bytes key, Bytes value, Duration ttl) {
    Session session = Session.open(context, ttl, OnLoss.GRANT_ANEW);
    long leaseId = session.leaseId();
    try {
      long incarnation = context.leasing().incarnations().moves();
      long revision =
          CallFutures.await(context.keys().committed(write(key, value, leaseId))).revision();
      return new Registration(context, key, value, session, leaseId, incarnation, revision);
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

  /** Reacts to what other clients, or a restore, do to the key. */
  private final class KeyListener implements ObservedRange.Listener {
    @Override
    public void reloaded(long incarnation, Found all) {
      if (all.entries().isEmpty() || isNewIncarnation(incarnation)) {
        gone();
      } else {
        written(incarnation, all.entries().get(0));
      }
    }

    @Override
    public void changed(long incarnation, List<KeyChange> changes) {
      KeyChange last = changes.get(changes.size() - 1);
      if (last.isDeletion()) {
        gone();
      } else {
        written(incarnation, last.entry());
      }
    }

    private void written(long incarnation, KeyEntry entry) {
      if (entry.leaseId() != session.leaseId()) {
        // Writes under this session's older leases precede the known revision; another client's
        // follow it.
        known(0, incarnation, entry.modRevision());
      } else if (hasReplacedValue(entry)) {
        write();
      }
    }
  }

  /** An attempt of an earlier write that got no response can arrive after an update. */
  private synchronized boolean hasReplacedValue(KeyEntry entry) {
    return context.keys().writesInDoubt() > 0
        && entry.modRevision() > knownRevision
        && !entry.value().equals(value);
  }

  private synchronized boolean isNewIncarnation(long incarnation) {
    return incarnation != knownIncarnation;
  }

  private void gone() {
    if (session.state() != LeaseState.LOST) {
      registeredLease = 0;
      write();
    }
  }

  private synchronized void known(long leaseId, long incarnation, long revision) {
    if (incarnation > knownIncarnation
        || (incarnation == knownIncarnation && revision > knownRevision)) {
      knownIncarnation = incarnation;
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
      isPostponed = !context.keys().keptKeys().isNewest(key, keeper);
      if (isPostponed) {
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
    long incarnation = context.leasing().incarnations().moves();
    var unused =
        context
            .keys()
            .committed(write(key, now, leaseId))
            .whenComplete(
                (result, failure) -> {
                  boolean isStale = isStaleAfterWrite();
                  if (failure == null) {
                    retry.succeeded();
                    known(leaseId, incarnation, result.revision());
                    follow(incarnation, result.revision());
                  }
                  if (isStale) {
                    write();
                  } else if (failure != null
                      && (session.state() != LeaseState.LOST || session.leaseId() != leaseId)) {
                    retry.failed(failure, this::write);
                  }
                });
  }

  private void writeIfPostponed() {
    synchronized (this) {
      if (!isPostponed) {
        return;
      }
    }
    write();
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

  /** Returns why the registration's lease is currently lost; empty if it is not lost. */
  public Optional<LossReason> lossReason() {
    return session.lossReason();
  }

  /** Removes the registration immediately by revoking its lease. */
  @Override
  public void close() {
    synchronized (this) {
      isClosed = true;
    }
    context.keys().keptKeys().remove(key, keeper);
    retry.close();
    observed.close();
    session.close();
  }
}
