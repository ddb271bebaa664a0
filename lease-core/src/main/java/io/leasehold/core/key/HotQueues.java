package io.leasehold.core.key;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the queues of recently used locks in memory, and reads the current keys through them.
 *
 * <p>A queue is loaded by one scan and then follows each change, so no later read walks over the
 * tombstones of earlier holders. A queue that is too long is read from the store. Members keep
 * different queues, so every answer must equal the store's (rule S10).
 *
 * <p>Apply thread.
 */
public final class HotQueues implements RangeView {
  /** From this size, the queues that nobody observes are dropped: some five thousand locks. */
  static final long BYTES = 4L << 20;

  /** Observed queues may take this many times as much, until a limit is set. */
  private static final int OBSERVED_FACTOR = 16;

  /** A queue that nobody observes is loaded only up to this share of the memory. */
  private static final int UNOBSERVED_SHARE = 4;

  /** Names a queue by the first bytes of a key, without copying them. */
  private static final class Prefix {
    final byte[] key;
    final int length;
    final int hash;
    final boolean isNested;

    Prefix(byte[] key, int length, int hash, boolean isNested) {
      this.key = key;
      this.length = length;
      this.hash = hash;
      this.isNested = isNested;
    }

    Prefix(ByteArray prefix, boolean isNested) {
      this(prefix.array(), prefix.length(), prefix.hashCode(), isNested);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Prefix that
          && isNested == that.isNested
          && Arrays.equals(key, 0, length, that.key, 0, that.length);
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }

  private final KeyStore store;
  private final long bytesMax;

  /** The least recently used first. */
  private final LinkedHashMap<Prefix, KeyQueue> queues = new LinkedHashMap<>(16, 0.75f, true);

  private volatile long observedBytesMax;
  private long bytes;
  private Rivalry ofLocks = Rivalry.BY_FOLDER;

  HotQueues(KeyStore store, long bytesMax) {
    this.store = store;
    this.bytesMax = bytesMax;
    this.observedBytesMax = OBSERVED_FACTOR * bytesMax;
  }

  /**
   * Sets how much observed queues may take beyond the others. Call before the first is observed.
   */
  public void limitObserved(long moreBytes) {
    observedBytesMax = bytesMax + moreBytes;
  }

  /** Returns the queue of a lock. Observe it before loading another, or it may be dropped. */
  public KeyQueue toObserve(QueueRule rule) {
    return load(rule.prefix(), rule.isNested(), observedBytesMax);
  }

  /**
   * Returns the current key with a token, possibly without its value; null if it is gone. A token
   * of 0 matches any.
   */
  public @Nullable VersionedKeyValue find(ByteArray key, long token) {
    VersionedKeyValue found = getWithoutValue(key, revision());
    return found != null && (token == 0 || found.createRevision() == token) ? found : null;
  }

  /** Returns whether the keys that were created before a revision leave a permit of a lock. */
  public boolean admits(QueueRule rule, long createRevision) {
    KeyQueue queue = load(rule.prefix(), rule.isNested(), bytesMax / UNOBSERVED_SHARE);
    return queue.hasKeys()
        ? queue.admits(rule, createRevision)
        : admitsByStore(rule, createRevision);
  }

  /**
   * Returns the oldest keys for which a request waits, in order and possibly without their values.
   */
  public List<VersionedKeyValue> oldest(QueueRule rule, int most) {
    KeyQueue queue = load(rule.prefix(), false, bytesMax / UNOBSERVED_SHARE);
    if (queue.hasKeys()) {
      return queue.oldest(rule, most);
    }
    TreeSet<VersionedKeyValue> found = new TreeSet<>(KeyQueue.BY_AGE);
    scan(
        rule.prefix(),
        false,
        one -> {
          LockKey rival = ofLocks.inQueue(rule.name(), one);
          if (rival != null && ofLocks.permitsTaken(rule, rival.kind()) > 0) {
            found.add(one.withoutValue());
          }
          return found.size() <= most || found.pollLast() != null;
        });
    return List.copyOf(found);
  }

  /**
   * Returns a rival that is older than a revision, and may not be a lock's key; null if there is
   * none, or if the queue is too long to be kept.
   */
  public @Nullable ByteArray olderInDoubt(QueueRule rule, long createRevision) {
    VersionedKeyValue oldest =
        load(rule.prefix(), rule.isNested(), bytesMax / UNOBSERVED_SHARE).oldestInDoubt();
    return oldest != null && oldest.createRevision() < createRevision ? oldest.key() : null;
  }

  /** As {@link KeyQueue#admits}, for a queue that was too long. */
  private boolean admitsByStore(QueueRule rule, long createRevision) {
    Rivalry rivalry = rivalry(rule.isNested());
    long[] taken = {0};
    long[] seenBytes = {0};
    KeyView.Visitor<VersionedKeyValue> count =
        one -> {
          LockKey rival = rivalry.inQueue(rule.name(), one);
          if (rival != null) {
            seenBytes[0] += AnswerBudget.sizeOf(one);
            taken[0] +=
                one.createRevision() < createRevision
                    ? rivalry.permitsTaken(rule, rival.kind())
                    : 0;
          }
          return taken[0] < rule.permits();
        };
    if (rule.mode() == QueueRule.Mode.READ) {
      // Readers may be many, and none of them is in another's way.
      KeyBounds all = KeyBounds.prefix(rule.prefix());
      KeyBounds readers = KeyBounds.prefix(rule.name().plus(LockKey.READERS + "/"));
      store.pending().forEach(new KeyBounds(all.first(), readers.first()), revision(), count);
      store
          .pending()
          .forEach(new KeyBounds(requireNonNull(readers.end()), all.end()), revision(), count);
      return taken[0] < rule.permits();
    }
    scan(rule.prefix(), rule.isNested(), count);
    boolean isAdmitted = taken[0] < rule.permits();
    boolean isShort = isAdmitted && seenBytes[0] < bytesMax / UNOBSERVED_SHARE / 2;
    // Its observers load it again, which must succeed, or they would do so for ever.
    if (isShort && bytes + bytesMax <= observedBytesMax) {
      drop(new Prefix(rule.prefix(), rule.isNested()));
    }
    return isAdmitted;
  }

  private Rivalry rivalry(boolean isNested) {
    return isNested ? Rivalry.EVERY_KEY : ofLocks;
  }

  /** Loads the queues that a transaction reads by age, as the lock recipes of etcd's clients do. */
  void prepare(Transaction txn) {
    for (TxnOp op : txn.success()) {
      if (op instanceof TxnOp.Range read
          && read.query().sortTarget() == RangeQuery.SortTarget.CREATE
          && isQueue(read.query().range())) {
        load(read.query().range().first(), true, bytesMax / UNOBSERVED_SHARE);
      }
    }
  }

  private static boolean isQueue(KeyBounds range) {
    ByteArray first = range.first();
    return !first.isEmpty()
        && first.array()[first.length() - 1] == '/'
        && range.equals(KeyBounds.prefix(first));
  }

  @CanIgnoreReturnValue
  private KeyQueue load(ByteArray prefix, boolean isNested, long most) {
    Prefix name = new Prefix(prefix, isNested);
    KeyQueue known = queues.get(name);
    if (known != null && (known.hasKeys() || known.refusedBytes() >= most)) {
      return known;
    }
    drop(name);
    KeyQueue queue = new KeyQueue(nameOf(prefix), rivalry(isNested));
    scan(
        prefix,
        isNested,
        one -> {
          queue.put(one);
          return queue.bytes() <= most;
        });
    if (!makeRoom(Math.min(queue.bytes(), most)) || queue.bytes() > most) {
      queue.forgetKeys(most);
    }
    queues.put(name, queue);
    bytes += queue.bytes();
    return queue;
  }

  /** Visits the keys under a prefix; unless it is nested, only those in a lock's three folders. */
  private void scan(
      ByteArray prefix, boolean isNested, KeyView.Visitor<VersionedKeyValue> visitor) {
    ByteArray name = nameOf(prefix);
    store
        .pending()
        .forEach(
            KeyBounds.prefix(prefix),
            revision(),
            one -> (!isNested && Rivalry.folderOf(name, one.key()) == null) || visitor.visit(one));
  }

  private static ByteArray nameOf(ByteArray prefix) {
    return ByteArray.wrap(Arrays.copyOf(prefix.array(), prefix.length() - 1));
  }

  /**
   * Returns the name of the read-write lock in whose folder of readers or writers a key lies, as
   * the prefix of its queue; null for other keys.
   */
  private static @Nullable Prefix readWriteLockOf(ByteArray key, int parentLength) {
    int slash = parentLength - 1;
    for (String folder : List.of(LockKey.READERS, LockKey.WRITERS)) {
      int nameLength = slash - folder.length();
      if (nameLength >= 0 && key.hasBetween(nameLength, slash, folder)) {
        return new Prefix(ByteArray.wrap(Arrays.copyOf(key.array(), nameLength + 1)), false);
      }
    }
    return null;
  }

  /**
   * Drops the least recently used queues; returns whether that many more bytes fit at all. It looks
   * at a few observed queues only, and moves them to the end.
   */
  private boolean makeRoom(long more) {
    for (int kept = 0; bytes + more > bytesMax && kept < Math.min(queues.size(), 4); ) {
      Map.Entry<Prefix, KeyQueue> oldest = queues.entrySet().iterator().next();
      if (oldest.getValue().isObserved()) {
        var unused = queues.get(oldest.getKey());
        kept++;
      } else {
        drop(oldest.getKey());
      }
    }
    return bytes + more <= observedBytesMax;
  }

  private void drop(Prefix name) {
    KeyQueue queue = queues.remove(name);
    if (queue != null) {
      bytes -= queue.bytes();
      queue.drop();
    }
  }

  /** Drops all queues, since the store was replaced or the rule has changed. */
  void startOver(Rivalry rivalry) {
    ofLocks = rivalry;
    dropAll();
  }

  /** Forgets all queues, and notifies their observers. */
  void dropAll() {
    List.copyOf(queues.keySet()).forEach(this::drop);
  }

  /** Follows the changes of one revision. */
  void changed(List<KeyEvent> events) {
    for (int i = 0; i < events.size() && !queues.isEmpty(); i++) {
      KeyEvent event = events.get(i);
      byte[] key = event.key().array();
      int parent = Rivalry.parentLength(event.key());
      int hash = 1;
      for (int length = 1; length <= parent; length++) {
        hash = 31 * hash + key[length - 1];
        if (key[length - 1] == '/') {
          change(new Prefix(key, length, hash, true), event);
        }
      }
      change(new Prefix(key, parent, hash, false), event);
      Prefix readWriteLock = readWriteLockOf(event.key(), parent);
      if (readWriteLock != null) {
        change(readWriteLock, event);
      }
    }
  }

  private void change(Prefix name, KeyEvent event) {
    KeyQueue queue = queues.get(name);
    if (queue == null) {
      return;
    }
    bytes -= queue.bytes();
    if (event instanceof KeyEvent.Put put) {
      queue.put(put.keyValue());
    } else {
      queue.remove(event.key());
    }
    bytes += queue.bytes();
    long most = queue.isObserved() ? observedBytesMax : bytesMax / UNOBSERVED_SHARE;
    boolean isTooLong = bytes > bytesMax && queue.bytes() > most;
    if (isTooLong || (bytes > observedBytesMax && !makeRoom(0))) {
      bytes -= queue.isDropped() ? 0 : queue.forgetKeys(most);
    }
  }

  /** Follows the deletion of all keys of a lease, which are not listed. */
  void deletedAttached(long leaseId) {
    for (KeyQueue queue : queues.values()) {
      bytes -= queue.bytes();
      queue.removeAttached(leaseId);
      bytes += queue.bytes();
    }
  }

  @Override
  public long revision() {
    return store.pending().revision();
  }

  @Override
  public long compactedRevision() {
    return store.pending().compactedRevision();
  }

  @Override
  public @Nullable VersionedKeyValue get(ByteArray key, long revision) {
    KeyQueue queue = around(key, revision);
    return queue != null && queue.hasAllValues()
        ? queue.get(key)
        : store.pending().get(key, revision);
  }

  @Override
  public @Nullable VersionedKeyValue getWithoutValue(ByteArray key, long revision) {
    KeyQueue queue = around(key, revision);
    return queue != null ? queue.get(key) : store.pending().getWithoutValue(key, revision);
  }

  private @Nullable KeyQueue around(ByteArray key, long revision) {
    if (queues.isEmpty() || revision != revision()) {
      return null;
    }
    int parentLength = Rivalry.parentLength(key);
    ByteArray parent = ByteArray.wrap(Arrays.copyOf(key.array(), parentLength));
    Prefix readWriteLock = readWriteLockOf(key, parentLength);
    KeyQueue ofLock = queues.get(readWriteLock != null ? readWriteLock : new Prefix(parent, false));
    KeyQueue queue = ofLock != null ? ofLock : queues.get(new Prefix(parent, true));
    return queue != null && queue.hasAllKeys() ? queue : null;
  }

  @Override
  public void forEach(KeyBounds range, long revision, KeyView.Visitor<VersionedKeyValue> visitor) {
    if (!visitQueue(range, revision, visitor)) {
      store.pending().forEach(range, revision, visitor);
    }
  }

  @Override
  public void forEachWithoutValue(
      KeyBounds range, long revision, KeyView.Visitor<VersionedKeyValue> visitor) {
    if (!visitQueue(range, revision, visitor)) {
      store.pending().forEachWithoutValue(range, revision, visitor);
    }
  }

  private boolean visitQueue(
      KeyBounds range, long revision, KeyView.Visitor<VersionedKeyValue> visitor) {
    KeyQueue queue =
        revision == revision() && isQueue(range)
            ? queues.get(new Prefix(range.first(), true))
            : null;
    if (queue == null || !queue.hasAllValues()) {
      return false;
    }
    for (VersionedKeyValue one : queue.keys()) {
      if (!visitor.visit(one)) {
        break;
      }
    }
    return true;
  }

  @Override
  public long count(KeyBounds range, long revision) {
    return store.pending().count(range, revision);
  }
}
