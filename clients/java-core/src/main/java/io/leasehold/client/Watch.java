package io.leasehold.client;

/**
 * Reports key changes without gaps, across connection and member failures.
 *
 * <p>Only the client implements this: methods will be added.
 */
public interface Watch {
  /**
   * Reports every change to a range of keys until the result is closed. The watch starts at the
   * given revision, inclusive; pass 0 to start now.
   *
   * <p>With 0, waits until a member has created the watch, so that no write after the return is
   * missed. If that exceeds the request timeout, a warning is logged and the watch starts later.
   */
  Watcher watch(KeyRange range, long fromRevision, WatchListener listener);
}
