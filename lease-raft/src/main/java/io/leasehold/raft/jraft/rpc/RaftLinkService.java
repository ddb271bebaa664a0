package io.leasehold.raft.jraft.rpc;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RaftRpcFactory;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.impl.PingRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.GetFileRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.InstallSnapshotRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.TimeoutNowRequestProcessor;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.leaderlease.LeaderStickiness;
import io.leasehold.raft.leaderlease.VoteWindow;
import io.leasehold.raft.member.InboundLinks;
import io.leasehold.raft.member.Peer;
import io.leasehold.raft.member.PeerGuard;
import io.leasehold.raft.member.PeerIdentity;
import io.leasehold.raft.net.PeerTraffic;
import io.leasehold.raft.proto.v1.RaftFrame;
import io.leasehold.raft.proto.v1.RaftLinkGrpc;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives Raft messages of other members and passes each to JRaft's processor, in order where
 * order matters. Vote requests are checked by {@code LeaderStickiness} first.
 *
 * <p>Frames arrive on network threads. Entries, heartbeats and commit notices are handled there:
 * JRaft only takes its lock for them and queues them for its disk thread, and the leader's client
 * waits for that. Everything else is handled on executors.
 */
public final class RaftLinkService extends RaftLinkGrpc.RaftLinkImplBase {
  /** Call ID of the frame that confirms to the caller that its stream was accepted. */
  static final long ACCEPTED = 0;

  /** Call ID of the frames which report that a request is still arriving. */
  static final long ARRIVING = -2;

  /** The call ID used when no response is wanted. */
  private static final long NO_RESPONSE = -1;

  private static final Message DISK_HANGS =
      RaftRpcFactory.DEFAULT.newResponse(
          ErrorResponse.getDefaultInstance(), RaftError.EBUSY, "the disk hangs");

  /** A member that led a term. */
  private record Leader(String name, long term, int electionMillis) {}

  private static final Logger LOG = LoggerFactory.getLogger(RaftLinkService.class);

  private final LeaderStickiness stickiness;
  private final Executor executor;
  private final PeerGuard guard;
  private final PeerTraffic traffic;

  private volatile Runnable leaderDisconnected = () -> {};
  private volatile BooleanSupplier lacksSpace = () -> false;
  private volatile BooleanSupplier hasWaiters = () -> true;
  private final Map<String, RpcProcessor<?>> processors = new ConcurrentHashMap<>();
  private volatile LongPredicate isQuick = term -> true;
  private volatile BooleanSupplier isDiskHanging = () -> false;
  private volatile boolean started;
  private final AtomicLong announcedCommitIndex = new AtomicLong();

  /** The leader that last sent a message. */
  private volatile Leader leader = new Leader("", 0, 0);

  private final InboundLinks open;

  public RaftLinkService(
      LeaderStickiness stickiness,
      PeerGuard guard,
      InboundLinks open,
      PeerTraffic traffic,
      Executor executor) {
    this.traffic = traffic;
    this.guard = guard;
    this.open = open;
    this.stickiness = stickiness;
    this.executor = executor;

    registerProcessors();
  }

  /** Registers the processors that Raft itself needs, without JRaft's remote administration. */
  private void registerProcessors() {
    registerProcessor(new AppendEntriesProcessor(executor));

    registerProcessor(new TimeoutNowRequestProcessor(executor));
    registerProcessor(new InstallSnapshotRequestProcessor(executor));
    registerProcessor(new GetFileRequestProcessor(executor));
    registerProcessor(new PingRequestProcessor(executor));
  }

  /**
   * Calls back when the most recent leader has no open stream any more: its process has ended, or
   * the network has cut it off. On a network thread.
   */
  public void onLeaderDisconnected(Runnable listener) {
    leaderDisconnected = listener;
  }

  /** Returns the highest commit index that a leader has sent, which this log may not reach. */
  public long announcedCommitIndex() {
    return announcedCommitIndex.get();
  }

  /** Returns the election timeout of the leader that last sent a message; 0 if none has. */
  public int leaderElectionMillis() {
    return leader.electionMillis();
  }

  /** Reports in each response whether this member lacks disk space. */
  public void reportSpace(BooleanSupplier isLacking) {
    lacksSpace = isLacking;
  }

  /** Reports in each response whether a client of this member waits for commits. */
  public void reportWaiters(BooleanSupplier test) {
    hasWaiters = test;
  }

  /** Rejects the messages that need the disk while it hangs: each would hold memory or a thread. */
  public void spareDiskWhile(BooleanSupplier isHanging) {
    isDiskHanging = isHanging;
  }

  /** As {@link InboundLinks#takeSenders}. */
  public Set<PeerAddress> takeSenders() {
    return open.takeSenders();
  }

  /**
   * Accepts streams from now on.
   *
   * @param isQuick returns whether entries of a term can be handled without waiting for the disk
   */
  public void start(LongPredicate isQuick) {
    this.isQuick = isQuick;
    started = true;
  }

  /** Refuses new streams, and drops the messages of open ones. */
  public void stop() {
    started = false;
  }

  /** Sets the processor of one type of message. */
  public void registerProcessor(RpcProcessor<?> processor) {
    processors.put(processor.interest(), processor);
  }

  @Override
  public StreamObserver<RaftFrame> exchange(StreamObserver<RaftFrame> answers) {
    Peer caller = PeerIdentity.CALLER.get();
    if (!started) {
      answers.onError(Status.UNAVAILABLE.withDescription("not started yet").asRuntimeException());
      return new RejectedStream();
    }
    Inbound inbound = new Inbound((ServerCallStreamObserver<RaftFrame>) answers, caller);
    // Checked again, since two callers may have been admitted concurrently.
    String why = open.add(inbound.link);
    if (why != null) {
      answers.onError(PeerIdentity.refusal(why).asRuntimeException());
      return new RejectedStream();
    }
    inbound.send(RaftFrame.newBuilder().setCallId(ACCEPTED).setVersion(ClusterVersion.NEWEST));
    SlowArrivals.onRequests(() -> inbound.send(RaftFrame.newBuilder().setCallId(ARRIVING)));
    return inbound;
  }

  /** Discards frames that still arrive on a rejected stream. */
  private static final class RejectedStream implements StreamObserver<RaftFrame> {
    @Override
    public void onNext(RaftFrame frame) {}

    @Override
    public void onError(Throwable error) {}

    @Override
    public void onCompleted() {}
  }

  /** One caller's stream. */
  private final class Inbound implements StreamObserver<RaftFrame>, Connection {
    private final ServerCallStreamObserver<RaftFrame> answers;
    private final InboundLinks.Link link;
    private final String caller;
    private final int callerElectionMillis;

    private boolean done;
    private boolean isClosed;

    Inbound(ServerCallStreamObserver<RaftFrame> answers, Peer introduced) {
      this.answers = answers;
      this.link = new InboundLinks.Link(introduced, guard.raftAddressOf(introduced));
      this.caller = introduced.name();
      this.callerElectionMillis = introduced.electionTimeoutMillis();
      answers.setOnCancelHandler(this::ended);
    }

    @Override
    public void onNext(RaftFrame frame) {
      traffic.with(link.raftAddress()).received(frame.getBody().size());
      if (!guard.accepts(link.raftAddress(), frame)) {
        onCompleted(); // the guard refuses the next stream, and says why
        return;
      }
      link.received();

      Message request = RaftMessages.parse(frame);
      RpcProcessor<?> processor = processors.get(request.getClass().getName());
      if (processor == null || !started) {
        LOG.debug("no processor for {} from {}", frame.getMessageType(), caller);
        return;
      }
      boolean hangs = isDiskHanging.getAsBoolean();
      long callId = frame.getOneWay() ? NO_RESPONSE : frame.getCallId();
      Answer answer = new Answer(this, callId, hangs && PeerLinks.isEntries(request));
      if (hangs && needsDisk(request)) {
        // Without an answer, the leader would still wait for one when the disk works again.
        if (request instanceof InstallSnapshotRequest || PeerLinks.isEntries(request)) {
          answer.sendResponse(DISK_HANGS);
        }
        return;
      }
      boolean mayBlock =
          request instanceof AppendEntriesRequest append && !isQuick.test(append.getTerm());
      if (!mayBlock && (frame.getOneWay() || request instanceof AppendEntriesRequest)) {
        handleHere(processor, request, frame, answer);
        return;
      }
      Executor itsOwn = processor.executor();
      try {
        (itsOwn == null ? executor : itsOwn)
            .execute(() -> handle(processor, request, frame, answer));
      } catch (RejectedExecutionException e) {
        LOG.debug("stopping: dropped {} from {}", frame.getMessageType(), caller);
      }
    }

    /** In the order of arrival. An exception would end the stream. */
    private void handleHere(
        RpcProcessor<?> processor, Message request, RaftFrame frame, Answer answer) {
      try {
        handle(processor, request, frame, answer);
      } catch (RuntimeException e) {
        LOG.error("cannot handle a message from {}", caller, e);
      }
    }

    @Override
    public void onError(Throwable error) {
      ended();
    }

    @Override
    public void onCompleted() {
      close();
      ended();
    }

    synchronized void send(RaftFrame.Builder frame) {
      if (!done && !isClosed && !answers.isCancelled()) {
        traffic.with(link.raftAddress()).sent(frame.getBody().size());
        frame.setLacksSpace(lacksSpace.getAsBoolean()).setNoWaiters(!hasWaiters.getAsBoolean());
        answers.onNext(guard.stamp(frame).build());
      }
    }

    private void ended() {
      synchronized (this) {
        if (done) {
          return;
        }
        done = true;
      }
      boolean isDisconnected = open.remove(link);
      Leader last = leader;
      if (isDisconnected
          && last.name().equals(caller)
          && stickiness.wasLastContactedIn(last.term())) {
        leaderDisconnected.run();
      }
    }

    private synchronized boolean isOver() {
      return done;
    }

    @Override
    public @Nullable Object getAttribute(String key) {
      return null;
    }

    @Override
    public void setAttribute(String key, Object value) {
      throw new UnsupportedOperationException("no processor here keeps anything per connection");
    }

    @Override
    public @Nullable Object setAttributeIfAbsent(String key, Object value) {
      throw new UnsupportedOperationException("no processor here keeps anything per connection");
    }

    @Override
    public synchronized void close() {
      open.remove(link);
      if (!done && !isClosed && !answers.isCancelled()) {
        isClosed = true;
        answers.onCompleted();
      }
    }
  }

  /**
   * Sends the response to one request back on its stream.
   *
   * @param refusesEntries whether a probe that matches is refused, so that the leader sends no
   *     entries. A mismatch is still reported: heartbeats fail until the leader knows where this
   *     log ends.
   */
  private record Answer(Inbound inbound, long callId, boolean refusesEntries)
      implements RpcContext {
    @Override
    public void sendResponse(Object response) {
      if (callId == NO_RESPONSE) {
        return;
      }
      boolean isMatch = response instanceof AppendEntriesResponse append && append.getSuccess();
      Message message = refusesEntries && isMatch ? DISK_HANGS : (Message) response;
      inbound.send(
          RaftFrame.newBuilder()
              .setCallId(callId)
              .setMessageType(message.getDescriptorForType().getFullName())
              .setBody(UnsafeByteOperations.unsafeWrap(message.toByteArray())));
    }

    @Override
    public Connection getConnection() {
      return inbound;
    }

    @Override
    public String getRemoteAddress() {
      return inbound.caller;
    }
  }

  /**
   * Heartbeats and probes of the current term need none, so the leader can go on renewing leases.
   */
  private boolean needsDisk(Message request) {
    return request instanceof AppendEntriesRequest append
        ? append.getEntriesCount() > 0 || !isQuick.test(append.getTerm())
        : !(request instanceof PingRequest || request instanceof ReadIndexRequest);
  }

  private void handle(RpcProcessor<?> processor, Message request, RaftFrame frame, Answer answer) {
    if (request instanceof AppendEntriesRequest append) {
      if (answer.inbound().isOver()) {
        // No caller waits for the response, and a dead leader must not appear alive.
        return;
      }
      leaderContacted(append.getTerm(), frame.getVoteWindowMicros(), answer.inbound());
      announcedCommitIndex.accumulateAndGet(append.getCommittedIndex(), Math::max);
    } else if (request instanceof TimeoutNowRequest timeoutNow) {
      stickiness.appointedSuccessor(timeoutNow.getTerm());
    } else if (request instanceof RequestVoteRequest vote) {
      if (vote.getPreVote() && stickiness.mayGrantPreVote()) {
        // It may wait for the log and promises nothing, so heartbeats must not wait for it.
        dispatch(processor, request, answer);
        return;
      }
      Object considered =
          stickiness.considerVote(
              frame.getTransfer(),
              () -> {
                dispatch(processor, request, answer);
                return Boolean.TRUE;
              });
      if (considered == null) {
        answer.sendResponse(
            RaftRpcFactory.DEFAULT.newResponse(
                RequestVoteResponse.getDefaultInstance(),
                RaftError.EBUSY,
                "the leader is assumed alive"));
      }
      return;
    }
    dispatch(processor, request, answer);
  }

  private void leaderContacted(long term, long windowMicros, Inbound from) {
    if (term > leader.term()) {
      leader = new Leader(from.caller, term, from.callerElectionMillis);
    }
    stickiness.leaderContacted(
        term,
        windowMicros > 0
            ? windowMicros * 1000
            : VoteWindow.longest(from.callerElectionMillis * 1_000_000L));
  }

  @SuppressWarnings("unchecked") // a processor is registered under the class of its requests
  private static <T> void dispatch(RpcProcessor<T> processor, Message request, Answer answer) {
    processor.handleRequest(answer, (T) request);
  }
}
