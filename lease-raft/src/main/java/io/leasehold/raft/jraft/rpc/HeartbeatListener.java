package io.leasehold.raft.jraft.rpc;

import com.alipay.sofa.jraft.util.Endpoint;

/** Observes the heartbeats that a follower has accepted in the heartbeat's term. Must not block. */
@FunctionalInterface
public interface HeartbeatListener {
  /** Reports the heartbeat; {@code sentNanos} was read before it was sent. */
  void acknowledged(Endpoint follower, long term, long sentNanos);
}
