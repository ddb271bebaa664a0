package io.leasehold.raft.jraft;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.common.reflect.Reflection;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.raft.jraft.rpc.DiskReport;
import io.leasehold.raft.jraft.rpc.Replicators;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** Captures heartbeats in place of JRaft's replicators, so that the test can respond to them. */
public final class FakeReplicatorGroup {
  private final List<PeerId> sent = new ArrayList<>();
  private final ArrayDeque<RpcResponseClosure<AppendEntriesResponse>> answers = new ArrayDeque<>();
  private final List<AppendEntriesRequest> notices = new ArrayList<>();
  private boolean failsNext;

  /** What every follower reports. */
  public long durableIndex;

  public int version = ClusterVersion.NEWEST;

  public Replicators replicators() {
    return new Replicators(
        Reflection.newProxy(
            ReplicatorGroup.class,
            (self, method, arguments) -> {
              if (!method.getName().equals("sendHeartbeat")) {
                throw new UnsupportedOperationException(method.getName());
              }
              @SuppressWarnings("unchecked") // the method's own parameter type
              RpcResponseClosure<AppendEntriesResponse> answer =
                  (RpcResponseClosure<AppendEntriesResponse>) arguments[1];
              heartbeat((PeerId) arguments[0], answer);
              return null;
            }),
        new Replicators.Links() {
          @Override
          public void sendOneWay(Endpoint follower, AppendEntriesRequest request) {
            notice(request);
          }

          @Override
          public int version(Endpoint follower) {
            return version;
          }

          @Override
          public DiskReport disk(Endpoint peer) {
            return new DiskReport(durableIndex, false, 0);
          }
        });
  }

  private void notice(AppendEntriesRequest request) {
    failIfTold();
    notices.add(request);
  }

  private void failIfTold() {
    if (failsNext) {
      failsNext = false;
      throw new IllegalStateException("no replicator");
    }
  }

  private void heartbeat(PeerId follower, RpcResponseClosure<AppendEntriesResponse> answer) {
    failIfTold();
    sent.add(follower);
    answers.add(answer);
  }

  /** Returns the followers that heartbeats were sent to, in order. */
  public List<PeerId> sent() {
    return sent;
  }

  /** Has the next heartbeat or notice fail to be sent. */
  public void failNext() {
    failsNext = true;
  }

  /** Returns the one-way messages sent, in order. */
  public List<AppendEntriesRequest> notices() {
    return notices;
  }

  /** Returns what takes the answer to the oldest heartbeat without one. */
  public RpcResponseClosure<AppendEntriesResponse> nextAnswer() {
    return answers.remove();
  }
}
