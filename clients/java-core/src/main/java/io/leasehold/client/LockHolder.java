package io.leasehold.client;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;

/**
 * Describes a lock's holder, as recorded in its key.
 *
 * @param name the client's name; empty if it has none or uses another client library
 * @param since when the holder requested the lock, by its own clock; empty if not recorded
 * @param fencingToken larger for every later holder
 * @param key the holder's lock key
 * @param leaseId the lease that the key is attached to
 */
public record LockHolder(
    String name, Optional<Instant> since, long fencingToken, Bytes key, long leaseId) {

  /**
   * Parses the holder from a lock key. Other clients, such as etcdctl, may have written any value.
   */
  static LockHolder of(KeyEntry entry) {
    String value = entry.value().text();
    int space = value.indexOf(' ');
    if (space > 0) {
      try {
        Instant since = Instant.parse(value.substring(0, space));
        return of(entry, value.substring(space + 1), Optional.of(since));
      } catch (DateTimeException e) {
        return of(entry, value, Optional.empty());
      }
    }
    return of(entry, value, Optional.empty());
  }

  private static LockHolder of(KeyEntry entry, String name, Optional<Instant> since) {
    return new LockHolder(name, since, entry.createRevision(), entry.key(), entry.leaseId());
  }
}
