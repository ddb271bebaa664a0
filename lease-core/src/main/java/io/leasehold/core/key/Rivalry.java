package io.leasehold.core.key;

import io.leasehold.core.key.LockKey.Kind;
import org.jspecify.annotations.Nullable;

/**
 * Lists the rules that say which keys are in the queue of a name, and how many of a lock's permits
 * each of them takes. A key holds its lock when the older keys leave it a permit.
 */
enum Rivalry {
  /** One queue has all kinds of lock. Only readers share with readers, and permits with permits. */
  ONE_QUEUE {
    @Override
    @Nullable LockKey inQueue(ByteArray name, VersionedKeyValue one) {
      LockKey key = LockKey.of(one);
      Kind kind = key == null ? null : key.kindIn(name);
      return key == null || kind == null ? null : new LockKey(name, kind, key.isInDoubt());
    }

    @Override
    int permitsTaken(QueueRule rule, Kind older) {
      return switch (rule.mode()) {
        case READ -> older == Kind.READ ? 0 : 1;
        case PERMIT -> older == Kind.PERMIT ? 1 : rule.permits();
        case EXCLUSIVE, WRITE, NESTED -> 1;
      };
    }
  },

  /**
   * How entries before cluster version 6 apply: any key counts as what its folder holds, and
   * read-write locks do not meet the others.
   */
  BY_FOLDER {
    @Override
    @Nullable LockKey inQueue(ByteArray name, VersionedKeyValue one) {
      Kind kind = folderOf(name, one.key());
      return kind == null ? null : new LockKey(name, kind, false);
    }

    @Override
    int permitsTaken(QueueRule rule, Kind older) {
      boolean isRival =
          switch (rule.mode()) {
            case READ -> older == Kind.WRITE;
            case WRITE -> older != Kind.EXCLUSIVE;
            case EXCLUSIVE, PERMIT, NESTED -> older == Kind.EXCLUSIVE;
          };
      return isRival ? 1 : 0;
    }
  },

  /** etcd's calls wait for every key under the name. */
  EVERY_KEY {
    @Override
    LockKey inQueue(ByteArray name, VersionedKeyValue one) {
      return new LockKey(name, Kind.EXCLUSIVE, false);
    }

    @Override
    int permitsTaken(QueueRule rule, Kind older) {
      return 1;
    }
  };

  /** Returns what a key under a name is to that name's queue; null if it is not in the queue. */
  abstract @Nullable LockKey inQueue(ByteArray name, VersionedKeyValue one);

  abstract int permitsTaken(QueueRule rule, Kind older);

  /**
   * Returns in which of a name's three folders a key under it lies: EXCLUSIVE stands for the name's
   * own. Returns null for a key that lies deeper.
   */
  static @Nullable Kind folderOf(ByteArray name, ByteArray key) {
    int slash = parentLength(key) - 1;
    if (slash == name.length()) {
      return Kind.EXCLUSIVE;
    } else if (key.hasBetween(name.length(), slash, LockKey.READERS)) {
      return Kind.READ;
    }
    return key.hasBetween(name.length(), slash, LockKey.WRITERS) ? Kind.WRITE : null;
  }

  /** Returns the length of a key up to and including its last slash. */
  static int parentLength(ByteArray key) {
    int length = key.length();
    while (length > 0 && key.array()[length - 1] != '/') {
      length--;
    }
    return length;
  }
}
