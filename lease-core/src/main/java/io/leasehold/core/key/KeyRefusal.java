package io.leasehold.core.key;

/**
 * Lists the reasons for which the state machine rejects a put, delete, transaction or other client
 * command as a whole.
 */
public enum KeyRefusal {
  /** A put names a lease that does not exist. */
  LEASE_NOT_FOUND,
  /** A put wants to keep the value or the lease of a key that does not exist. */
  KEY_NOT_FOUND,
  /** The requested revision is below the last compaction. */
  COMPACTED,
  /** The requested revision is in the future. */
  FUTURE_REVISION,
  /** The command's reads, changes or response exceed a member's memory budget. */
  TOO_LARGE,
  /** As {@link #TOO_LARGE}, but only together with other commands in the same log entry. */
  TOO_MUCH_AT_ONCE,
  /** The NOSPACE alarm is raised; deleting is still possible. */
  NO_SPACE,
  /** The leader has no memory for another lease, and has not proposed the command. */
  NO_LEASE_MEMORY,
  /** An alarm reports that members differ; all client requests are rejected. */
  CORRUPT,
  /** Permissions are enforced, and the command names no user. */
  NO_USER,
  /** The user lacks a required permission. */
  NO_RIGHT,
  /** The user has reached its lease limit. */
  LEASE_LIMIT,
  /** The lease came with another lock, or the key of the lock is attached to another lease. */
  LEASE_IN_USE,
  /** A prefix has reached its key limit. */
  KEY_LIMIT
}
