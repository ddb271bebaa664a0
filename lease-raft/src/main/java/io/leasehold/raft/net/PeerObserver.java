package io.leasehold.raft.net;

/**
 * Observes the Raft messages exchanged with one member, for metrics. Any thread; must not block.
 */
public interface PeerObserver {
  PeerObserver NONE = new PeerObserver() {};

  default void sent(int bytes) {}

  default void received(int bytes) {}

  /** A message got no response, or an attempt to connect failed. */
  default void failed() {}

  /** A message without log entries, such as a heartbeat, was answered after {@code nanos}. */
  default void answered(long nanos) {}
}
