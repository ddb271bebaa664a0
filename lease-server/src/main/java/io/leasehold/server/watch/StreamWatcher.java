package io.leasehold.server.watch;

/**
 * Holds the range, next revision and sync state of one watcher on a watch stream. Confined to the
 * dispatcher thread, except for final fields.
 */
final class StreamWatcher {
  /** A watcher's sync state. */
  enum State {
    /** It receives changes as they occur. */
    SYNCED,
    /** It is behind, and its turn has not come or its stream is not ready. */
    BLOCKED,
    /** It is behind and queued to be served. */
    QUEUED,
    /** A reader collects what it has missed. */
    READING,
    /** It has ended. */
    GONE
  }

  final WatchSubscriber subscriber;
  final long id;
  final WatchSpec spec;
  State state = State.BLOCKED;

  /** The next revision to deliver; while synced, the first one that was due. */
  long nextRevision;

  /** Events that the current scan finds for this watcher while it is synced. */
  WatcherEvents live;

  /** Nothing was sent to it since the last progress check. */
  boolean isQuiet = true;

  StreamWatcher(WatchSubscriber subscriber, long id, WatchSpec spec, long nextRevision) {
    this.subscriber = subscriber;
    this.id = id;
    this.spec = spec;
    this.nextRevision = nextRevision;
    this.live = new WatcherEvents(this, nextRevision);
  }
}
