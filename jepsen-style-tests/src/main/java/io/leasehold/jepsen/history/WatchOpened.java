package io.leasehold.jepsen.history;

/**
 * Records the creation of a watch.
 *
 * @param stream unique in the run; a watch that is resumed is another stream
 * @param startRevision as asked for; 0 for what comes after its creation
 * @param createdRevision header revision of the creation response
 * @param canonical whether it watches all keys, unfiltered, to record what happened
 * @param atNanos when that response arrived
 */
public record WatchOpened(
    long stream,
    String node,
    RecordedKeyRange range,
    long startRevision,
    long createdRevision,
    boolean previous,
    boolean noPuts,
    boolean noDeletes,
    boolean canonical,
    long atNanos)
    implements Entry {

  /** The first revision that this stream covers. */
  public long firstRevision() {
    return startRevision > 0 ? startRevision : createdRevision + 1;
  }

  public boolean wants(Event event) {
    return range.contains(event.key()) && !(event.type() == Event.Type.PUT ? noPuts : noDeletes);
  }
}
