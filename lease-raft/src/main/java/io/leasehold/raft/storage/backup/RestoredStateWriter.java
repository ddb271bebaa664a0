package io.leasehold.raft.storage.backup;

import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.core.state.LockDelay;
import io.leasehold.core.state.RestoreMarker;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.raft.state.RestoreSettings;
import io.leasehold.raft.state.StateSource;
import io.leasehold.raft.storage.db.DamagedValueException;
import io.leasehold.raft.storage.db.Database;
import io.leasehold.raft.storage.db.StateFiles;
import io.leasehold.raft.storage.keys.CurrentRows;
import io.leasehold.raft.storage.keys.EndedLeases;
import io.leasehold.raft.storage.keys.KeyCodec;
import io.leasehold.raft.storage.keys.KeyCodec.Numbers;
import io.leasehold.raft.storage.keys.KeyCodec.Purged;
import io.leasehold.raft.storage.keys.StoredKeys;
import io.leasehold.raft.storage.rows.AuthRows;
import io.leasehold.raft.storage.rows.StateCodec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Writes the state with which the members of a restored cluster begin. It is the same on each of
 * them, regardless of time and member (rule S10).
 *
 * <p>Keys and leases are as they were saved. Each lease has its full TTL again. The former members'
 * records, alarms and lease time are dropped. The events of leases and keys are kept. The saved
 * incarnation becomes the predecessor of a new one.
 *
 * <p>Used by one thread.
 */
public final class RestoredStateWriter {
  private static final KeyBounds ALL_KEYS = new KeyBounds(ByteArray.EMPTY, null);

  /**
   * The index assigned to the first restored events. Their original indexes belong to the old log;
   * events of the new log, which starts over, must sort after them.
   */
  private static final long FIRST_EVENTS = Long.MIN_VALUE / 2;

  private static final int ROWS_PER_COMMIT = 1024;
  private static final int BYTES_PER_COMMIT = 1 << 20;

  private final Database database;
  private int rows;
  private int bytes;
  private RestoreMarker restoration;
  private long nextEvents = FIRST_EVENTS;

  private RestoredStateWriter(Database database, RestoreMarker restoration) {
    this.database = database;
    this.restoration = restoration;
  }

  /**
   * Writes the state into a directory, and syncs it.
   *
   * @param dir is empty or does not exist
   * @param copy a directory that does not exist, and gets the same files
   * @param index of the last entry that counts as applied
   * @param term of that entry
   */
  public static void write(
      Path dir, Path copy, StateSource source, RestoreSettings settings, long index, long term)
      throws IOException {
    try (Database database = Database.open(dir)) {
      RestoredStateWriter state = new RestoredStateWriter(database, settings.marker());
      source.forEachRecord(state::putRecord);
      if (source.hasHistory()) {
        source.forEachChange(state::putNewest);
        state.commit();
        state.completeKeys();
      } else {
        source.forEachChange(state::putOnlyChange);
      }
      state.delayLocks(settings.lockDelay(), source.summary().revision());
      state.end(source.summary(), settings, index, term);
      database.checkpoint(copy);
    } catch (DamagedValueException e) {
      throw new StateStoreException("the backup is damaged: it holds " + e.getMessage(), e);
    }
    StateFiles.syncTree(dir);
  }

  /** Returns whether a state was saved after its incarnation had got an ID. */
  public static boolean hasIncarnationId(StateSource source) throws IOException {
    boolean[] isBound = {false};
    source.forEachRecord(
        (key, value) ->
            isBound[0] |=
                key.length > 0
                    && key[0] == StateCodec.KIND_INCARNATION_ID
                    && StateCodec.incarnation(value).isBound());
    return isBound[0];
  }

  private void putRecord(byte[] key, byte[] value) {
    byte kind = key.length == 0 ? 0 : key[0];
    switch (kind) {
      case StateCodec.KIND_MEMBER,
          StateCodec.KIND_MEMBERSHIP,
          StateCodec.KIND_ALARM,
          StateCodec.KIND_RELEASE,
          StateCodec.KIND_LOCK_NOTE,
          StateCodec.KIND_LEASE_TIME,
          StateCodec.KIND_CLUSTER_VERSION -> {
        // Of the former cluster.
      }
      case StateCodec.KIND_LEASE -> {
        if (StateCodec.leaseId(key) != LockDelay.LEASE_ID) {
          put(key, StateCodec.leaseWithoutEnd(value));
        }
      }
      case StateCodec.KIND_AUTH -> put(key, AuthRows.restoredSettings(value));
      case StateCodec.KIND_EVENTS -> put(StateCodec.eventsKey(nextEvents++), value);
      case StateCodec.KIND_INCARNATION_ID ->
          put(key, StateCodec.incarnation(StateCodec.incarnation(value).successor()));
      case StateCodec.KIND_RESTORATION -> {
        // It was saved before its own restoration was complete: the older backup counts.
        RestoreMarker older = StateCodec.restoration(value);
        restoration =
            new RestoreMarker(
                Math.min(older.savedMillis(), restoration.savedMillis()), restoration.bump());
      }
      default -> {
        if (kind <= StateCodec.KIND_ATTACHED) {
          throw new DamagedValueException("a key record of kind " + kind);
        }
        put(key, value);
      }
    }
  }

  /** Writes the current row of a key alone: a later change may replace it. */
  private void putNewest(KeyEvent event) {
    byte[] row = KeyCodec.currentKey(event.key());
    if (event instanceof KeyEvent.Put put) {
      put(row, KeyCodec.record(put.keyValue()));
    } else {
      database.batch().delete(row);
      written(row.length);
    }
  }

  /** Writes all rows of a key that has no other change, so that a large value is written once. */
  private void putOnlyChange(KeyEvent event) {
    if (event instanceof KeyEvent.Put put) {
      put(KeyCodec.currentKey(put.key()), CurrentRows.DEFAULT.encode(put.keyValue()));
      putVersionAndAttachment(put.keyValue());
    }
  }

  /** Writes what follows from the current rows. */
  private void completeKeys() {
    new StoredKeys(database)
        .forEachCurrent(
            ALL_KEYS,
            keyValue -> {
              if (keyValue.value().length() > CurrentRows.REPEATED_BYTES_MAX) {
                put(KeyCodec.currentKey(keyValue.key()), CurrentRows.DEFAULT.encode(keyValue));
              }
              putVersionAndAttachment(keyValue);
              return true;
            });
  }

  private void putVersionAndAttachment(VersionedKeyValue keyValue) {
    put(KeyCodec.versionKey(keyValue.key(), keyValue.modRevision()), KeyCodec.record(keyValue));
    if (keyValue.leaseId() != 0) {
      // A backup does not record when a key was attached.
      put(
          KeyCodec.attachedKey(keyValue.leaseId(), keyValue.key()),
          KeyCodec.attachment(Attachment.of(keyValue, 0)));
    }
  }

  private void delayLocks(Duration delay, long backupRevision) {
    if (!delay.isZero()) {
      put(
          StateCodec.leaseKey(LockDelay.LEASE_ID),
          StateCodec.lease(delay.toMillis(), 0, LockDelay.holder(backupRevision)));
    }
  }

  /** There is no history: everything before the revision counts as compacted. */
  private void end(StateSource.Summary summary, RestoreSettings settings, long index, long term) {
    long revision = summary.revision();
    put(
        KeyCodec.numbersKey(),
        KeyCodec.numbers(new Numbers(revision, revision, summary.keysHash(), EndedLeases.NONE)));
    put(KeyCodec.purgedKey(), KeyCodec.purged(new Purged(revision, revision + 1, 0)));
    put(
        StateCodec.clusterVersionKey(),
        StateCodec.clusterVersion(settings.clusterVersion(summary)));
    put(StateCodec.restorationKey(), StateCodec.restoration(restoration));
    put(StateCodec.appliedKey(), StateCodec.applied(index, term));
    commit();
  }

  private void put(byte[] key, byte[] value) {
    database.batch().put(key, value);
    written(key.length + value.length);
  }

  private void written(int more) {
    rows++;
    bytes += more;
    if (rows >= ROWS_PER_COMMIT || bytes >= BYTES_PER_COMMIT) {
      commit();
    }
  }

  private void commit() {
    database.commit(() -> {});
    rows = 0;
    bytes = 0;
  }
}
