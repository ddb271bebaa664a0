package io.leasehold.server.lock;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyView;
import io.leasehold.core.key.VersionedKeyValue;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Reads the queue of one of etcd's elections from a view of the keys.
 *
 * @param prefix the queue's name and a slash
 */
record LockQueue(ByteArray prefix) {
  static LockQueue named(ByteArray name) {
    byte[] prefix = Arrays.copyOf(name.array(), name.length() + 1);
    prefix[name.length()] = '/';
    return new LockQueue(ByteArray.wrap(prefix));
  }

  KeyBounds range() {
    return KeyBounds.prefix(prefix);
  }

  /** Returns the head of the queue at a revision of the view; null if the queue is empty. */
  @Nullable VersionedKeyValue first(KeyView view, long revision) {
    AtomicReference<@Nullable VersionedKeyValue> first = new AtomicReference<>();
    view.forEach(
        range(),
        revision,
        candidate -> {
          VersionedKeyValue known = first.get();
          if (known == null || candidate.createRevision() < known.createRevision()) {
            first.set(candidate);
          }
          return true;
        });
    return first.get();
  }
}
