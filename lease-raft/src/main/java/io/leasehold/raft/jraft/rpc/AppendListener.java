package io.leasehold.raft.jraft.rpc;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.util.Endpoint;

/**
 * Observes the entries and heartbeats sent to followers, and the responses, while this member
 * leads. Any thread.
 */
public interface AppendListener {
  /** Returns the request to send in place of JRaft's. Only its commit index may be lower. */
  AppendEntriesRequest prepare(Endpoint follower, AppendEntriesRequest request);

  /** The follower has a client that waits for commits, or does not report whether it has one. */
  void awaitsCommits(Endpoint follower);

  /**
   * A request is about to be sent.
   *
   * @param committedIndex the commit index that the follower learns from it
   */
  void sent(Endpoint follower, long committedIndex);

  /**
   * The follower has responded, and the replicator has processed the response.
   *
   * @param lastIndex the follower has stored the log up to here
   */
  void stored(Endpoint follower, long lastIndex);

  /** A request got no response, so the follower's state is unknown. */
  void lost(Endpoint follower);
}
