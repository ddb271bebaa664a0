package io.leasehold.server.http;

/** Limits the total memory of large HTTP request bodies. Any thread. */
public interface BodyMemory {
  /**
   * Enlarges the reservation of a request, or returns false if other requests leave no room.
   *
   * @param heldBytes its reservation so far, which is 0 at first
   */
  boolean grow(long heldBytes, long bytes);

  /** Ends the whole reservation of a request. */
  void release(long bytes);
}
