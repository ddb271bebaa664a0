package io.leasehold.server.http;

/** Limits the total memory of large HTTP request bodies. Any thread. */
public interface BodyMemory {
  /** Reserves bytes, or returns false if other requests hold them. */
  boolean take(long bytes);

  void release(long bytes);
}
