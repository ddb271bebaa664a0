package io.leasehold.client;

/** Describes an operation on keys, run alone or as part of a {@link Txn}. */
public sealed interface Operation {
  /** Selects the sort order of a read. */
  enum Order {
    /** By key, in ascending byte order. */
    KEY,
    /** By create revision, ascending. */
    OLDEST_FIRST,
    /** By create revision, descending. */
    NEWEST_FIRST
  }

  /**
   * Reads keys.
   *
   * @param limit the maximum number of keys, after sorting; 0 for all
   * @param revision the revision to read at; 0 for the latest
   * @param order by key or by creation
   * @param createdBefore only keys created before this revision; 0 for all
   * @param isSerializable served locally by the queried member, which may be stale
   */
  record Read(
      KeyRange range,
      long limit,
      long revision,
      Order order,
      long createdBefore,
      boolean isSerializable)
      implements Operation {
    /** Reads all keys of a range as they are now, in order. */
    public static Read of(KeyRange range) {
      return new Read(range, 0, 0, Order.KEY, 0, false);
    }

    /** Returns this read with a maximum number of keys; 0 for all. */
    public Read limit(long most) {
      return new Read(range, most, revision, order, createdBefore, isSerializable);
    }

    /** Returns this read at a given revision; 0 for the latest. */
    public Read atRevision(long of) {
      return new Read(range, limit, of, order, createdBefore, isSerializable);
    }

    /** Returns this read in another order. */
    public Read order(Order by) {
      return new Read(range, limit, revision, by, createdBefore, isSerializable);
    }

    /** Returns this read restricted to keys created before a revision; 0 for all. */
    public Read createdBefore(long than) {
      return new Read(range, limit, revision, order, than, isSerializable);
    }

    /** Returns this read as served locally by the queried member, which may be stale. */
    public Read serializable() {
      return new Read(range, limit, revision, order, createdBefore, true);
    }
  }

  /**
   * Writes a key.
   *
   * @param leaseId the lease to attach it to, or 0
   */
  record Put(Bytes key, Bytes value, long leaseId) implements Operation {}

  /** Deletes keys. */
  record Delete(KeyRange range) implements Operation {}
}
