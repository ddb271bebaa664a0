package io.leasehold.server.insight.holders;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.LockKey;
import io.leasehold.core.key.VersionedKeyValue;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the oldest keys under a lock's name that are not in its queue. etcd's recipes wait for such
 * keys, and so does {@link WaitRule#BY_PREFIX}. One thread.
 */
final class ForeignKeys {
  /** Lists the sets of keys that some kind of client waits for. */
  private enum Range {
    NESTED_LOCKS,
    ALL_BUT_LOCKS,
    DIRECT,
    READERS,
    WRITERS
  }

  /** A key that a client waits for. */
  record Key(ByteArray key, long leaseId, long createRevision, boolean isOfNestedLock) {}

  private final ByteArray name;
  private final Map<Range, Key> oldest = new EnumMap<>(Range.class);

  ForeignKeys(ByteArray name) {
    this.name = name;
  }

  void add(VersionedKeyValue one, boolean isOfNestedLock) {
    Key key = new Key(one.key(), one.leaseId(), one.createRevision(), isOfNestedLock);
    keep(isOfNestedLock ? Range.NESTED_LOCKS : Range.ALL_BUT_LOCKS, key);
    ByteArray parent = KeyRole.parentOf(one.key());
    if (parent.equals(name)) {
      keep(Range.DIRECT, key);
    } else if (parent.equals(name.plus("/read"))) {
      keep(Range.READERS, key);
    } else if (parent.equals(name.plus("/write"))) {
      keep(Range.WRITERS, key);
    }
  }

  private void keep(Range range, Key key) {
    oldest.merge(range, key, (a, b) -> a.createRevision() <= b.createRevision() ? a : b);
  }

  /**
   * Returns a key that a rival waits for; null if there is none.
   *
   * @param isRecipe whether the rival's client follows etcd's recipe; asked only if that matters
   */
  @Nullable Key blockerOf(LeasedKey rival, WaitRule rule, Predicate<LeasedKey> isRecipe) {
    LockKey.Kind kind = rival.role().rivalKind();
    List<Range> ofPrefix =
        switch (kind) {
          case EXCLUSIVE, PERMIT -> List.of(Range.DIRECT);
          case READ -> List.of(Range.WRITERS);
          case WRITE -> List.of(Range.READERS, Range.WRITERS);
        };
    Key found = rule == WaitRule.BY_PREFIX ? olderThan(rival, ofPrefix) : null;
    if (found != null) {
      return found;
    }
    boolean isShared = kind == LockKey.Kind.READ || kind == LockKey.Kind.PERMIT;
    found =
        olderThan(rival, isShared ? ofPrefix : List.of(Range.ALL_BUT_LOCKS, Range.NESTED_LOCKS));
    return found != null && isRecipe.test(rival) ? found : null;
  }

  private @Nullable Key olderThan(LeasedKey rival, List<Range> ranges) {
    for (Range range : ranges) {
      Key key = oldest.get(range);
      if (key != null && key.createRevision() < rival.token()) {
        return key;
      }
    }
    return null;
  }
}
