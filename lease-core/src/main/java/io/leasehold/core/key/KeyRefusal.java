package io.leasehold.core.key;

/** Lists the reasons for which a command on keys is refused as a whole. */
public enum KeyRefusal {
  /** A put names a lease that does not exist. */
  LEASE_NOT_FOUND,
  /** A put wants to keep the value or the lease of a key that does not exist. */
  KEY_NOT_FOUND,
  /** The revision asked for is below the last compaction. */
  COMPACTED,
  /** The revision asked for has not come yet. */
  FUTURE_REVISION,
  /** The command's reads, changes or response exceed a member's memory budget. */
  TOO_LARGE,
  /** As {@link #TOO_LARGE}, but only together with other commands in the same log entry. */
  TOO_MUCH_AT_ONCE,
  /** An alarm says that the quota is used up; deleting is still possible. */
  NO_SPACE,
  /** An alarm reports that members differ; all client requests are rejected. */
  CORRUPT,
  /** Rights are checked, and it names no user. */
  NO_USER,
  /** Its user lacks a right that it needs. */
  NO_RIGHT,
  /** Its user has as many leases as are allowed. */
  LEASE_LIMIT,
  /** There are as many keys with a prefix as are allowed. */
  KEY_LIMIT
}
