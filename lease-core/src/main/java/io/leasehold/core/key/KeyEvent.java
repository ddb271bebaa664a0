package io.leasehold.core.key;

/**
 * Describes the put or deletion of one key at one revision, as history stores it and watchers
 * receive it. A revision changes a key at most once.
 */
public sealed interface KeyEvent {
  ByteArray key();

  /** Returns the revision of the change. */
  long revision();

  /** The key was written. */
  record Put(VersionedKeyValue keyValue) implements KeyEvent {
    @Override
    public ByteArray key() {
      return keyValue.key();
    }

    @Override
    public long revision() {
      return keyValue.modRevision();
    }
  }

  /** The key was deleted, by request or with its lease. */
  record Deleted(ByteArray key, long revision) implements KeyEvent {}
}
