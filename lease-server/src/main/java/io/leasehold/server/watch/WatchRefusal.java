package io.leasehold.server.watch;

/** Lists the reasons for which a watcher is not created. */
public enum WatchRefusal {
  /** The start revision is negative. */
  NEGATIVE_START,
  /** The stream has a watcher of that ID. */
  DUPLICATE_ID,
  /** No key can be in the range. */
  EMPTY_RANGE,
  /** This member has reached its memory limit for watchers. */
  TOO_MANY_WATCHERS,
  /** The same on a stream without watchers, which must end so that it does not fill the reserve. */
  TOO_MANY_STREAMS,
  /** The client has not logged in. */
  NO_USER,
  /** The user has no permission to read all of the keys. */
  NO_PERMISSION,
  /** The user has reached its watcher limit. */
  USER_LIMIT
}
