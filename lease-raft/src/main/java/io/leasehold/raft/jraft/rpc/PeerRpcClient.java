package io.leasehold.raft.jraft.rpc;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.Message;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.ReplicaMaintenance.LogPosition;
import io.leasehold.raft.leaderlease.LeaderLease;
import io.leasehold.raft.memory.MemoryPlan;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements JRaft's RPC client on the links to the other members. Any thread; never blocks, except
 * in JRaft's synchronous calls.
 */
final class PeerRpcClient implements RpcClient {
  private static final Logger LOG = LoggerFactory.getLogger(PeerRpcClient.class);

  /** Between checks while a link is down or awaits an answer. */
  private static final long MAINTAIN_MILLIS = 50;

  private static final long IDLE_MAINTAIN_MILLIS = 250;

  private final Map<Endpoint, PeerLinks> links = new ConcurrentHashMap<>();
  private volatile @Nullable PeerLinkContext transport;
  private volatile @Nullable ReplicatorGroup group;
  private volatile Predicate<LogPosition> mayCampaign = last -> false;
  private volatile @Nullable PreVoteTieBreaker tieBreaker;

  private volatile boolean stopped;
  private volatile @Nullable ReplicationWindow window;

  @Override
  public boolean init(RpcOptions options) {
    mayCampaign = ((MemberNodeOptions) options).candidateCheck();
    tieBreaker = ((MemberNodeOptions) options).tieBreaker();
    PeerLinkContext ours = ((MemberNodeOptions) options).transport();
    transport = ours;
    window =
        new ReplicationWindow(
            ((MemberNodeOptions) options).getRaftOptions(), MemoryPlan.CURRENT.replicationBytes());
    ours.replicators().start(Objects.requireNonNull(group), new FollowerLinks());
    for (PeerAddress other : ours.others()) {
      links(new Endpoint(other.host(), other.port()));
    }
    planMaintenance(MAINTAIN_MILLIS);
    return true;
  }

  private void planMaintenance(long millis) {
    try {
      var unused =
          requireTransport().timer().schedule(this::maintainLinks, millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      LOG.debug("the member is stopping", e);
    }
  }

  /** An exception here would end the schedule, and with it every recovery of a broken link. */
  private void maintainLinks() {
    boolean isIdle = true;
    for (PeerLinks toPeer : links.values()) {
      try {
        isIdle &= toPeer.maintain();
      } catch (RuntimeException e) {
        LOG.warn("the periodic check of {} failed", toPeer, e);
      }
    }
    if (!stopped) {
      planMaintenance(isIdle ? IDLE_MAINTAIN_MILLIS : MAINTAIN_MILLIS);
    }
  }

  @Override
  public void shutdown() {
    stopped = true;

    links.values().forEach(PeerLinks::close);
    links.clear();
  }

  @Override
  public boolean checkConnection(Endpoint endpoint) {
    PeerLinks toPeer = links.get(endpoint);
    return toPeer != null && toPeer.isConnected();
  }

  @Override
  public boolean checkConnection(Endpoint endpoint, boolean createIfAbsent) {
    if (replicators().isRestoring()) {
      return false;
    }
    return createIfAbsent ? links(endpoint).isConnected() : checkConnection(endpoint);
  }

  @Override
  public void closeConnection(Endpoint endpoint) {
    PeerLinks toPeer = links.remove(endpoint);
    if (toPeer != null) {
      toPeer.close();
    }
  }

  @Override
  public void registerConnectEventListener(ReplicatorGroup nodeGroup) {
    // JRaft calls this before it initialises the client.
    group = nodeGroup;
  }

  private final class FollowerLinks implements Replicators.Links {
    @Override
    public void ping(Endpoint peer) {
      links(peer).sendOneWay(PingRequest.newBuilder().setSendTimestamp(0).build());
    }

    @Override
    public void sendOneWay(Endpoint follower, AppendEntriesRequest request) {
      PeerLinks toPeer = links.get(follower);
      if (toPeer != null) {
        toPeer.sendOneWay(request);
      }
    }

    @Override
    public Replicators.Space space(Endpoint follower) {
      PeerLinks toPeer = links.get(follower);
      return toPeer == null ? Replicators.Space.UNKNOWN : toPeer.space();
    }

    @Override
    public @Nullable DiskReport disk(Endpoint peer) {
      PeerLinks toPeer = links.get(peer);
      return toPeer == null ? null : toPeer.disk();
    }

    @Override
    public List<Endpoint> answering() {
      return links.entrySet().stream()
          .filter(peer -> peer.getValue().isAnswering())
          .map(Map.Entry::getKey)
          .toList();
    }

    @Override
    public long arrivalReports(Endpoint follower) {
      PeerLinks toPeer = links.get(follower);
      return toPeer == null ? 0 : toPeer.arrivalReports();
    }

    @Override
    public int version(Endpoint follower) {
      PeerLinks toPeer = links.get(follower);
      return toPeer == null ? ClusterVersion.NONE : toPeer.version();
    }
  }

  @Override
  public Object invokeSync(
      Endpoint endpoint, Object request, @Nullable InvokeContext ctx, long timeoutMs)
      throws InterruptedException, RemotingException {
    if (request instanceof PingRequest && !links(endpoint).awaitConnected(timeoutMs)) {
      throw new RemotingException("cannot connect to " + endpoint);
    }
    CompletableFuture<Object> answer = new CompletableFuture<>();
    invokeAsync(
        endpoint,
        request,
        ctx,
        new InvokeCallback() {
          @Override
          public void complete(@Nullable Object result, @Nullable Throwable error) {
            if (error != null) {
              answer.completeExceptionally(error);
            } else {
              answer.complete(result);
            }
          }

          @Override
          public java.util.concurrent.Executor executor() {
            return Runnable::run;
          }
        },
        timeoutMs);
    try {
      return answer.get(timeoutMs, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new InvokeTimeoutException("no answer in time from " + endpoint, e);
    } catch (ExecutionException e) {
      throw new RemotingException(e.getCause());
    }
  }

  @Override
  public void invokeAsync(
      Endpoint endpoint,
      Object request,
      @Nullable InvokeContext ctx,
      InvokeCallback callback,
      long timeoutMs)
      throws RemotingException {
    PeerLinkContext ours = requireTransport();
    if (request instanceof AppendEntriesRequest append) {
      append(endpoint, ours.appends().prepare(endpoint, append), callback, timeoutMs);
    } else if (request instanceof RequestVoteRequest vote) {
      requestVote(endpoint, vote, callback, timeoutMs);
    } else if (request instanceof InstallSnapshotRequest install) {
      replicators()
          .transfers()
          .send(
              endpoint,
              install.getMeta().getLastIncludedIndex(),
              ours.callbacks(),
              callback,
              observed -> links(endpoint).call(install, false, observed, timeoutMs));
    } else if (request instanceof TimeoutNowRequest) {
      notifySuccessor(endpoint, request, callback, timeoutMs);
    } else {
      links(endpoint).call((Message) request, false, callback, timeoutMs);
    }
  }

  private void requestVote(
      Endpoint voter, RequestVoteRequest vote, InvokeCallback callback, long timeoutMs)
      throws RemotingException {
    PeerLinkContext ours = requireTransport();
    if (!ours.stickiness().mayAskForVotes(vote.getTerm(), vote.getPreVote())) {
      throw new RemotingException("the leader is assumed alive: not requesting votes");
    }
    if (!mayCampaign.test(new LogPosition(vote.getLastLogTerm(), vote.getLastLogIndex()))) {
      throw new RemotingException("the log lacks entries: not requesting votes");
    }
    boolean transfer = ours.stickiness().isSuccessor(vote.getTerm(), vote.getPreVote());
    InvokeCallback answered =
        vote.getPreVote() ? Objects.requireNonNull(tieBreaker).requested(vote, callback) : callback;
    links(voter).call(vote, transfer, answered, Math.max(timeoutMs, ours.voteMillis().getAsInt()));
  }

  private void append(
      Endpoint follower, AppendEntriesRequest request, InvokeCallback callback, long timeoutMs)
      throws RemotingException {
    PeerLinkContext ours = requireTransport();
    if (ours.lease().isPast(request.getTerm())) {
      // JRaft stops its heartbeats only after it has synced the new term. They would keep
      // followers from voting.
      throw new RemotingException("this member no longer leads");
    }
    long sentNanos = ours.clock().nanoTime();
    ObservedAppend observed =
        ObservedAppend.sent(
            follower,
            request,
            callback,
            ours.appends(),
            Objects.requireNonNull(window),
            term -> ours.heartbeats().acknowledged(follower, term, sentNanos));
    try {
      links(follower).call(request, false, observed, timeoutMs);
    } catch (RemotingException | RuntimeException e) {
      observed.notSent();
      throw e;
    }
  }

  private void notifySuccessor(
      Endpoint endpoint, Object request, InvokeCallback callback, long timeoutMs)
      throws RemotingException {
    LeaderLease lease = requireTransport().lease();
    long term = lease.giveUp();
    try {
      links(endpoint).call((Message) request, false, callback, timeoutMs);
    } catch (RemotingException e) {
      lease.resume(term); // thrown before anything is sent
      throw e;
    }
  }

  @CanIgnoreReturnValue
  private PeerLinks links(Endpoint endpoint) {
    PeerLinks toPeer =
        links.computeIfAbsent(
            endpoint,
            to ->
                new PeerLinks(
                    PeerLinkContext.address(to),
                    requireTransport(),
                    () -> replicators().connected(endpoint)));
    if (stopped) {
      // JRaft still calls while it stops: a link created after shutdown must not connect.
      toPeer.close();
    }
    return toPeer;
  }

  private Replicators replicators() {
    return requireTransport().replicators();
  }

  private PeerLinkContext requireTransport() {
    PeerLinkContext ours = transport;
    if (ours == null) {
      throw new IllegalStateException("the client was not initialised");
    }
    return ours;
  }
}
