package io.leasehold.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.client.internal.protocol.WaitQueue;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Caches one {@link DistributedLock} instance per name for a session, while the lock is held or
 * referenced by a caller. Drops all other instances, however many names there are. Any thread.
 */
final class SessionLocks {
  private final Session session;

  @GuardedBy("this")
  private final Map<String, Named> locks = new HashMap<>();

  private final ReferenceQueue<DistributedLock> forgotten = new ReferenceQueue<>();

  private final Set<DistributedLock> held = ConcurrentHashMap.newKeySet();

  private static final class Named extends WeakReference<DistributedLock> {
    final String name;

    Named(String name, DistributedLock lock, ReferenceQueue<DistributedLock> forgotten) {
      super(lock, forgotten);
      this.name = name;
    }
  }

  SessionLocks(Session session) {
    this.session = session;
  }

  synchronized DistributedLock get(String name) {
    for (Reference<?> gone; (gone = forgotten.poll()) != null; ) {
      if (gone instanceof Named named) {
        locks.remove(named.name, named);
      }
    }
    Named known = locks.get(name);
    @Nullable DistributedLock lock = known == null ? null : known.get();
    if (lock == null) {
      lock = new DistributedLock(session, this, WaitQueue.of(name));
      locks.put(name, new Named(name, lock, forgotten));
    }
    return lock;
  }

  /** Keeps a lock that a thread has, even if no caller refers to it. */
  void retain(DistributedLock lock) {
    held.add(lock);
  }

  void forget(DistributedLock lock) {
    held.remove(lock);
  }

  /** Returns how many names are known. */
  synchronized int size() {
    return locks.size();
  }
}
