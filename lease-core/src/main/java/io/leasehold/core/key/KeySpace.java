package io.leasehold.core.key;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Applies puts, deletes and transactions to the keys, and deletes the keys of ended leases. The
 * state is in the {@link KeyStore}; {@link HotQueues} repeats a part of it.
 *
 * <p>Confined to the apply thread. A command is checked and evaluated in memory first, and written
 * only once it cannot be rejected, so a rejected command leaves no trace.
 */
public final class KeySpace {
  /**
   * Maximum number of keys deleted individually when a lease ends. More are deleted in bulk, since
   * each blocks the apply thread for a few microseconds. Must be equal on all members: the key
   * space hash depends on the method used.
   */
  public static final int DELETED_ONE_BY_ONE_MAX = 256;

  /**
   * Maximum number of detached keys per transaction whose attachment record is read for reporting.
   * Each costs a disk read; releasing a lock detaches one.
   */
  private static final int DESCRIBED_MAX = 16;

  private final KeyStore store;
  private final HotQueues queues;
  private final LongPredicate leaseExists;
  private final BiConsumer<Long, Attachment> leaseGotKey;
  private final KeyListener listener;
  private final int deletedOneByOneMax;
  private final EntryBudget budget = new EntryBudget();
  private PrefixLimits limits = PrefixLimits.NONE;
  private AttachmentListener attachments = AttachmentListener.NONE;
  private BiConsumer<Long, ByteArray> detachments = (leaseId, key) -> {};

  /** When the commands of this entry were proposed; 0 when that must not be recorded. */
  private long entryMillis;

  /** The attempt to record with the key that is being attached; 0 for none. */
  private long attempt;

  private boolean isFollowed;

  /** Keys that this transaction has detached so far. */
  private int detached;

  /**
   * Bytes used in this entry to delete the keys of ended leases, and to move waiters; not limited.
   */
  private long bytesTakenByEnds;

  /**
   * @param leaseExists returns whether a lease is alive, as of the command being applied
   */
  public KeySpace(KeyStore store, LongPredicate leaseExists, KeyListener listener) {
    this(store, leaseExists, (leaseId, attachment) -> {}, listener, DELETED_ONE_BY_ONE_MAX);
  }

  /**
   * Creates a key space with a custom threshold for bulk deletion.
   *
   * @param leaseGotKey called with a lease before each key is attached to it
   * @param deletedOneByOneMax the same on all members, see {@link #DELETED_ONE_BY_ONE_MAX}
   */
  public KeySpace(
      KeyStore store,
      LongPredicate leaseExists,
      BiConsumer<Long, Attachment> leaseGotKey,
      KeyListener listener,
      int deletedOneByOneMax) {
    this.store = store;
    this.queues = new HotQueues(store, HotQueues.BYTES);
    this.leaseExists = leaseExists;
    this.leaseGotKey = leaseGotKey;
    this.listener = listener;
    this.deletedOneByOneMax = deletedOneByOneMax;
  }

  /**
   * Runs a read-only transaction. Any thread with exclusive use of the view.
   *
   * @param txn one that {@link Transaction#isReadOnly}
   * @param budget must have room for the response
   */
  public static TxnOutcome read(RangeView view, Transaction txn, AnswerBudget budget) {
    if (!txn.isReadOnly()) {
      throw new IllegalArgumentException("a transaction that writes must go through the log");
    }
    return new TxnEvaluator(view, KeySpace::hasNoLeases, budget).run(txn);
  }

  /** A read-only transaction refers to no lease that must exist. */
  private static boolean hasNoLeases(long leaseId) {
    return false;
  }

  /**
   * Forgets what is kept in memory, after the store was opened or replaced.
   *
   * @param hasOneQueue whether {@link #uniteQueues} has happened to that state
   */
  public void reload(boolean hasOneQueue) {
    queues.startOver(hasOneQueue ? Rivalry.ONE_QUEUE : Rivalry.BY_FOLDER);
  }

  /** Gives each name one queue for all kinds of lock, without the keys that are not a lock's. */
  public void uniteQueues() {
    queues.startOver(Rivalry.ONE_QUEUE);
    listener.admissionChanged();
  }

  /** Has all waiters checked again, after a change of the rule that admits them. */
  public void reviewWaiters() {
    queues.dropAll();
    listener.admissionChanged();
  }

  /** Returns the current keys, with the queues of locks. */
  public HotQueues queues() {
    return queues;
  }

  /** Returns the newest revision. */
  public long revision() {
    return store.pending().revision();
  }

  /** Returns the hash of everything that was ever written. */
  public long hash() {
    return store.keysHash();
  }

  /** Reports from now on which keys are attached to leases. */
  public void observeAttachments(AttachmentListener newListener) {
    attachments = newListener;
  }

  /** Reports from now on each key that leaves a live lease. */
  public void observeDetachments(BiConsumer<Long, ByteArray> newListener) {
    detachments = newListener;
  }

  /** Starts the next log entry, without recording its time. */
  public void entryBegins() {
    entryBegins(0);
  }

  /**
   * Starts the next log entry, whose commands share one memory budget.
   *
   * @param timeMillis when they were proposed, recorded with the keys that they attach to leases; 0
   *     for no record
   */
  public void entryBegins(long timeMillis) {
    budget.startOver();
    bytesTakenByEnds = 0;
    entryMillis = timeMillis;
  }

  /** Returns the bytes that keys of this entry have taken in memory so far, roughly. */
  public long bytesTaken() {
    return budget.spent() + bytesTakenByEnds;
  }

  /** Sets the limits on the number of keys. Existing keys above a limit are kept. */
  public void limit(PrefixLimits most) {
    limits = most;
  }

  /** Runs a transaction: at one new revision if it changes a key, else at none. */
  public TxnOutcome transact(Transaction txn) {
    queues.prepare(txn);
    return transact(txn, leaseExists, () -> {});
  }

  /**
   * Creates the key of a lock, and records the attempt that did.
   *
   * @param put names a lease that exists, or that {@code beforeWrite} grants
   * @param beforeWrite runs once the key cannot be refused any more
   */
  public TxnOutcome enqueue(TxnOp.Put put, long byAttempt, boolean followed, Runnable beforeWrite) {
    attempt = byAttempt;
    isFollowed = followed;
    TxnOutcome outcome = transact(Transaction.of(put), leaseId -> true, beforeWrite);
    attempt = 0;
    return outcome;
  }

  /**
   * Deletes the key of a waiter and creates it again, at the end of its queue. That takes two
   * revisions, since the waiter behind it may watch for the deletion. No limit applies, so the
   * caller bounds the value.
   */
  public void requeue(VersionedKeyValue own) {
    Attachment known = attachmentOf(own);
    ByteArray value = requireNonNull(queues.get(own.key(), revision())).value();
    writeUnlimited(new TxnOp.DeleteRange(KeyBounds.single(own.key()), false));
    attempt = known.attempt();
    isFollowed = known.isFollowed();
    writeUnlimited(new TxnOp.Put(own.key(), value, own.leaseId(), false, false, false));
    attempt = 0;
  }

  private void writeUnlimited(TxnOp op) {
    EntryBudget own = new EntryBudget();
    TxnEvaluator run = new TxnEvaluator(queues, leaseId -> true, own);
    run.run(Transaction.of(op));
    bytesTakenByEnds += own.spent();
    write(run.changes());
  }

  public Attachment attachmentOf(VersionedKeyValue own) {
    return own.leaseId() == 0
        ? Attachment.of(own.key())
        : store.attachment(own.leaseId(), own.key());
  }

  /** Visits the keys that are attached to a lease. */
  public void forEachAttachment(long leaseId, KeyView.Visitor<Attachment> visitor) {
    store.pending().forEachAttachment(leaseId, visitor);
  }

  /** As {@link KeyStore#forEachLeasedKey}. */
  public void forEachLeasedKey(BiConsumer<Long, ByteArray> visitor) {
    store.forEachLeasedKey(visitor);
  }

  /** Records a later attempt for the key of a lock, without a new revision. */
  public void touch(VersionedKeyValue own, long byAttempt, boolean followed) {
    Attachment known = store.attachment(own.leaseId(), own.key());
    store.detach(own.leaseId(), own.key());
    store.attach(
        own.leaseId(),
        new Attachment(
            own.key(),
            own.createRevision(),
            known.sinceMillis(),
            known.value(),
            byAttempt,
            followed));
  }

  private TxnOutcome transact(Transaction txn, LongPredicate isLease, Runnable beforeWrite) {
    TxnOp.DeleteRange announced = txn.announced();
    if (announced != null) {
      store.willDelete(announced.range(), announced.wantsPrevious());
    }
    long takenBefore = budget.spent();
    TxnEvaluator run = new TxnEvaluator(queues, isLease, budget);
    TxnOutcome answer = run.run(txn);
    if (answer instanceof TxnOutcome.Refused refused) {
      budget.revert(takenBefore);
      return refused.why() == KeyRefusal.TOO_LARGE && takenBefore > 0
          ? new TxnOutcome.Refused(KeyRefusal.TOO_MUCH_AT_ONCE)
          : answer;
    }
    if (!limits.admit(store.pending(), run.changes())) {
      budget.revert(takenBefore);
      return new TxnOutcome.Refused(KeyRefusal.KEY_LIMIT);
    }
    beforeWrite.run();
    write(run.changes());
    return answer;
  }

  private void write(TxnChanges changes) {
    List<KeyEvent> events = changes.events();
    if (events.isEmpty()) {
      return;
    }
    KeyBounds deleted = changes.onlyDeleted();
    if (deleted == null) {
      store.write(changes.ownRevision(), events);
    } else {
      store.deleteRange(changes.ownRevision(), deleted, events);
    }
    detached = 0;
    changes.forEachChange(this::attach);
    publish(changes.ownRevision(), events);
  }

  private void attach(ByteArray key, TxnChanges.Change change) {
    if (change.isRecreated()) {
      store.recreated(key);
    }
    if (change.leaseBefore() == change.leaseNow() && !change.isRecreated()) {
      return;
    }
    if (change.leaseBefore() != 0) {
      detach(key, change);
    }
    VersionedKeyValue now = change.now();
    if (now != null && now.leaseId() != 0) {
      Attachment attachment =
          entryMillis == 0 ? Attachment.of(key) : Attachment.of(now, entryMillis);
      if (attempt != 0) {
        attachment = Attachment.of(now, entryMillis).by(attempt, isFollowed);
      }
      leaseGotKey.accept(now.leaseId(), attachment);
      store.attach(now.leaseId(), attachment);
      attachments.attached(now.leaseId(), attachment);
    }
  }

  private void detach(ByteArray key, TxnChanges.Change change) {
    long leaseId = change.leaseBefore();
    Attachment known =
        entryMillis != 0 && detached++ < DESCRIBED_MAX
            ? store.attachment(leaseId, key)
            : Attachment.of(key);
    store.detach(leaseId, key);
    detachments.accept(leaseId, key);
    attachments.detached(
        leaseId,
        new Attachment(key, change.createRevisionBefore(), known.sinceMillis(), known.value()),
        change.now() == null || change.isRecreated());
  }

  /**
   * Deletes the keys that are attached to a lease which ends: in key order, at one new revision, or
   * at none when there are no keys (rule S7). Reads only key names, and not even those for a bulk
   * deletion.
   */
  public void leaseEnded(long leaseId) {
    KeyView now = store.pending();
    long revision = now.revision() + 1;
    List<KeyEvent> events = new ArrayList<>();
    now.forEachAttachment(
        leaseId,
        attachment -> {
          ByteArray key = attachment.key();
          bytesTakenByEnds += AnswerBudget.KEY_OVERHEAD_BYTES + key.length();
          events.add(new KeyEvent.Deleted(key, revision));
          attachments.ended(attachment);
          return events.size() <= deletedOneByOneMax;
        });
    if (events.isEmpty()) {
      return;
    }
    if (events.size() > deletedOneByOneMax) {
      store.deleteAttached(revision, leaseId);
      queues.deletedAttached(leaseId);
      store.putKeysHash(KeyHash.deletedAttached(store.keysHash(), revision, leaseId));
      listener.deletedAttached(revision, leaseId);
      return;
    }
    store.write(revision, events);
    store.detachAll(leaseId);
    publish(revision, events);
  }

  /**
   * Compacts history before a revision.
   *
   * @return null on success, otherwise the reason for the rejection
   */
  public @Nullable KeyRefusal compact(long revision) {
    KeyView now = store.pending();
    if (revision <= now.compactedRevision()) {
      return KeyRefusal.COMPACTED;
    }
    if (revision > now.revision()) {
      return KeyRefusal.FUTURE_REVISION;
    }
    store.compact(revision);
    store.putKeysHash(KeyHash.compacted(store.keysHash(), revision));
    listener.compacted(revision);
    return null;
  }

  /** Raises the revision without a change, and compacts all history before it. */
  public void skipTo(long revision) {
    store.skipTo(revision);
    store.putKeysHash(KeyHash.compacted(store.keysHash(), revision));
    listener.compacted(revision);
    listener.skippedTo(revision);
  }

  private void publish(long revision, List<KeyEvent> events) {
    long hash = store.keysHash();
    for (KeyEvent event : events) {
      hash = KeyHash.changed(hash, event);
    }
    queues.changed(events);
    store.putKeysHash(hash);
    listener.changed(revision, List.copyOf(events));
  }
}
