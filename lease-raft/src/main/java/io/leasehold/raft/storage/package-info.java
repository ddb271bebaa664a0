/**
 * Stores the replicated state in RocksDB. {@link io.leasehold.raft.storage.RocksStateStore} is the
 * entry; no RocksDB type leaves this package.
 *
 * <h2>Commits</h2>
 *
 * The apply thread is the only writer of the state. It collects the changes of some entries in one
 * batch with the applied index, so the disk always holds the state at some index. There is no
 * write-ahead log, since Raft's log is one, and only one column family, so that no flush keeps half
 * a batch. Readers use snapshots and never see a batch in progress.
 *
 * <h2>Rows</h2>
 *
 * The first byte of a row's key is its kind. Numbers are big-endian. A value begins with the
 * version of its layout, and a new layout is written only once the cluster version allows it.
 *
 * <pre>
 * kind  rest of the key          value                                    codec
 *  0                             applied index and term                   StateCodec
 *  1    name                     a member's identity and URLs             StateCodec
 *  2    lease ID                 TTL, checkpoint, owner, holder           StateCodec
 *  3    member ID, alarm                                                  StateCodec
 *  4    which record             revisions, counts, ended leases          KeyCodec
 *  5    key                      its latest version, unless deleted       CurrentRows
 *  6    escaped key, ~revision   one version, the newest first            KeyCodec
 *  7    revision, part           the keys that the revision changed       KeyCodec
 *  8    lease ID, key            since when; the attempt of a lock         KeyCodec
 *  9                             lease time                               StateCodec
 * 10                             cluster version                          StateCodec
 * 11-14 name or ID               auth settings, users, roles, limits      AuthRows
 * 15                             the mark of a restore                    StateCodec
 * 16    member ID                a current or former member's role        MembershipRow
 * 17    log index                the entry's events                       EventRows
 * 18                             incarnation ID and its predecessors      StateCodec
 * 19    hash of a lock's key     its last release                         StateCodec
 * </pre>
 *
 * A read at the current revision needs only kind 5. Reads of the past use kind 6, and watches kind
 * 7; compaction deletes both in the background.
 *
 * <h2>Deleting many keys</h2>
 *
 * All writes wait for the apply thread, so it must not write 100,000 rows at once.
 *
 * <ul>
 *   <li>When a lease with more than 256 keys ends, the entry writes only that fact. Readers hide
 *       the keys from that revision on ({@code LiveKeys}), and {@code RevokedKeyCleaner} deletes
 *       the rows later.
 *   <li>A DeleteRange of more than 1,024 keys writes the history and one range deletion; old
 *       versions follow in the background. {@code ReadAhead} loads the keys before.
 *   <li>{@code KeyCounter} counts keys for intervals of some hundred, so a range with a limit has
 *       an exact count without reading all keys.
 * </ul>
 *
 * Members do this background work at different times. No answer and no hash may depend on how far
 * it has come (rule S10).
 */
@NullMarked
package io.leasehold.raft.storage;

import org.jspecify.annotations.NullMarked;
