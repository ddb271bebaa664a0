package io.leasehold.raft.jraft.rpc;

import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.jraft.rpc.PendingCalls.Call;
import io.leasehold.raft.net.PeerChannel;
import io.leasehold.raft.net.PeerObserver;
import io.leasehold.raft.net.Redial;
import io.leasehold.raft.proto.v1.RaftFrame;
import io.leasehold.raft.proto.v1.RaftLinkGrpc;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the Raft messages of this member to another over one stream, and reopens it when it breaks
 * or falls silent.
 *
 * <p>A call on a link that is not connected fails at once: nothing is queued. Any thread may call.
 * Responses to entries are handled on the event loop that reads them, since proposers are waiting.
 * All other responses and all failures run on the call's executor. So do all responses from a
 * lagging peer: JRaft reacts by reading and sending megabytes of missing entries, which on the
 * event loop would stall both those writes and other peers' responses. State is guarded by {@code
 * this}; callbacks run outside.
 */
final class PeerLink {
  private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);

  /**
   * The byte limit for outstanding requests: a stalled peer is sent no more. JRaft stays well below
   * it.
   */
  private static final long OUTSTANDING_BYTES_MAX = 64L << 20;

  private final PeerAddress peer;
  private final PeerLinkContext transport;
  private final Function<PeerAddress, ManagedChannel> channels;
  private final Runnable connected;
  private final @Nullable PeerLink companion;

  private @Nullable ManagedChannel channel;

  /** The address that the channel connects to. */
  private @Nullable PeerAddress dialled;

  private final Redial redial;
  private final AtomicLong arrivalReports = new AtomicLong();

  private @Nullable Stream stream;
  private boolean closed;

  /** Whether the link has been trying to connect, since {@link #triedSinceNanos}. */
  private boolean trying;

  private long triedSinceNanos;

  /** When the link last received anything, on any of its streams. */
  private volatile long receivedNanos;

  /** Whether the peer lacked disk space when it last answered. */
  private volatile boolean lacksSpace;

  private volatile @Nullable DiskReport disk;

  /** The highest cluster version that the peer understood when the link was last connected. */
  private volatile int peerVersion;

  /**
   * @param channels opens a channel to the address that leads to the peer
   * @param connected runs each time the link has been connected
   * @param companion another link to the same member: a peer that responds there counts as busy,
   *     not silent, on this link
   */
  PeerLink(
      PeerAddress peer,
      PeerLinkContext transport,
      Function<PeerAddress, ManagedChannel> channels,
      Runnable connected,
      @Nullable PeerLink companion) {
    this.companion = companion;
    this.redial = new Redial(transport.clock());
    this.receivedNanos = transport.clock().nanoTime();
    this.peer = peer;
    this.transport = transport;
    this.channels = channels;
    this.connected = connected;
  }

  /** Returns whether calls can be made now; if not, starts connecting. */
  synchronized boolean isConnected() {
    if (stream == null && !closed) {
      open();
    }
    return stream != null && stream.accepted.getCount() == 0;
  }

  /**
   * Waits until calls can be made, and returns whether they can. Does not wait if the link has
   * already been down that long, or if the peer refuses connections. JRaft calls this with its lock
   * held, and an election must not stall for each peer that is down.
   */
  boolean awaitConnected(long timeoutMillis) throws InterruptedException {
    CountDownLatch accepted;
    long waitNanos;
    synchronized (this) {
      if (isConnected()) {
        return true;
      }
      if (stream == null || hasFailedToConnect()) {
        return false;
      }
      accepted = stream.accepted;
      waitNanos = triedSinceNanos + timeoutMillis * 1_000_000 - transport.clock().nanoTime();
    }
    return waitNanos > 0 && accepted.await(waitNanos, TimeUnit.NANOSECONDS) && isConnected();
  }

  /**
   * Sends a request.
   *
   * @throws RemotingException when nothing was sent, and the callback is not called
   */
  void call(Message request, boolean transfer, InvokeCallback callback, long timeoutMillis)
      throws RemotingException {
    byte[] body = request.toByteArray();
    long now = transport.clock().nanoTime();
    synchronized (this) {
      Stream current = stream;
      if (current == null || !isConnected()) {
        throw new RemotingException("not connected to " + peer);
      }
      if (current.calls.bytes() + body.length > OUTSTANDING_BYTES_MAX) {
        throw new RemotingException("too many pending messages to " + peer);
      }
      current.send(
          frame(request, body).setTransfer(transfer),
          new Call(
              callback,
              hasEntries(request),
              request instanceof RequestVoteRequest,
              now,
              timeoutMillis * 1_000_000,
              body.length));
    }
  }

  /**
   * Sends a one-way message if the link is connected. It does not count as outstanding: the caller
   * must bound such messages.
   */
  void sendOneWay(Message request) {
    byte[] body = request.toByteArray();
    synchronized (this) {
      if (stream != null && isConnected()) {
        stream.sendOneWay(frame(request, body).setOneWay(true));
      }
    }
  }

  private PeerObserver observer() {
    return transport.traffic().with(peer);
  }

  /** A probe has no entries: it finds the first entry that the peer lacks. */
  private static boolean hasEntries(Message request) {
    return request instanceof AppendEntriesRequest append && append.getEntriesCount() > 0;
  }

  private RaftFrame.Builder frame(Message request, byte[] body) {
    observer().sent(body.length);
    RaftFrame.Builder frame =
        transport
            .guard()
            .stamp(RaftFrame.newBuilder())
            .setMessageType(request.getDescriptorForType().getFullName())
            .setBody(UnsafeByteOperations.unsafeWrap(body));
    return request instanceof AppendEntriesRequest
        ? frame.setVoteWindowMicros(transport.lease().window().nanos() / 1000)
        : frame;
  }

  /**
   * Fails timed-out calls, and reopens the link when it is broken or silent. Timer thread.
   *
   * @return whether the link is connected and awaits no answer
   */
  boolean maintain() {
    boolean isIdle;
    List<Call> overdue = List.of();
    List<Call> aborted = List.of();
    long now = transport.clock().nanoTime();
    synchronized (this) {
      if (closed) {
        return true;
      }
      boolean isRefused = redial.takeIfDue();
      if (isRefused || hasFailedToConnect()) {
        observer().failed();
        tryNextAddress(isRefused);
      }
      if (stream == null) {
        open();
      }
      if (channel != null) {
        PeerChannel.skipBackoff(channel);
      }
      if (stream != null) {
        overdue = stream.calls.takeOverdue(now);
        if (stream.isSilent(now)) {
          aborted = stream.calls.takeAll();
          dropChannel();
        }
      }
      isIdle = stream != null && stream.accepted.getCount() == 0 && stream.calls.isEmpty();
    }
    fail(
        overdue, () -> new InvokeTimeoutException("timed out waiting for a response from " + peer));
    fail(aborted, () -> new RemotingException("no response from " + peer));
    return isIdle;
  }

  /** Returns whether calls have waited for {@code nanos} with nothing received on this link. */
  synchronized boolean isQuietFor(long nanos) {
    return stream != null
        && stream.calls.isWaitingSince(receivedNanos, transport.clock().nanoTime() - nanos);
  }

  boolean lacksSpace() {
    return lacksSpace;
  }

  /** Returns whether the peer has sent anything in the last {@code nanos}. Takes no lock. */
  boolean hasReceivedWithin(long nanos) {
    return transport.clock().nanoTime() - receivedNanos < nanos;
  }

  /** Returns how often the peer has reported that a request is still arriving. */
  long arrivalReports() {
    return arrivalReports.get();
  }

  /** Returns null while the link is not connected. Takes no lock. */
  @Nullable DiskReport disk() {
    return disk;
  }

  int peerVersion() {
    return peerVersion;
  }

  void close() {
    List<Call> aborted;
    synchronized (this) {
      closed = true;
      aborted = stream == null ? List.of() : stream.calls.takeAll();
      dropChannel();
    }
    fail(aborted, () -> new RemotingException("the link to " + peer + " was closed"));
  }

  @Override
  public String toString() {
    return "the link to " + peer;
  }

  private boolean hasFailedToConnect() {
    return channel != null
        && (stream == null || stream.accepted.getCount() > 0)
        && PeerChannel.hasFailed(channel);
  }

  /**
   * Reopens the link after a refusal, or if the peer has an address other than the one that failed.
   */
  private void tryNextAddress(boolean isRefused) {
    PeerAddress tried = dialled;
    if (tried != null) {
      transport.routes().notReached(peer, tried);
      if (isRefused || !transport.routes().toward(peer).equals(tried)) {
        dropChannel();
      }
    }
  }

  private void open() {
    if (channel == null) {
      PeerAddress address = transport.routes().toward(peer);
      dialled = address;
      channel = channels.apply(address);
    }
    startTrying();
    Stream opened = new Stream();
    stream = opened;
    Channel current = channel;
    CallOptions options =
        SlowArrivals.onResponses(transport.clock(), opened::responseIsArriving).withWaitForReady();
    // The opening thread may be serving a client's call; the link must outlive that call.
    Context.ROOT.run(
        () ->
            opened.out =
                ClientCalls.asyncBidiStreamingCall(
                    current.newCall(RaftLinkGrpc.getExchangeMethod(), options), opened));
  }

  private void startTrying() {
    if (!trying) {
      trying = true;
      triedSinceNanos = transport.clock().nanoTime();
    }
  }

  private void dropChannel() {
    stream = null;
    disk = null;
    if (channel != null) {
      channel.shutdownNow();
      channel = null;
    }
  }

  private void broken(Stream brokenStream, Status status) {
    List<Call> aborted;
    synchronized (this) {
      aborted = brokenStream.calls.takeAll();
      if (stream == brokenStream) {
        stream = null;
        disk = null;
        startTrying();
        // A peer that is still starting reports unavailable, but its address is correct.
        if (brokenStream.accepted.getCount() > 0 && status.getCode() != Status.Code.UNAVAILABLE) {
          redial.refused();
        }
      }
    }
    fail(
        aborted,
        () -> new RemotingException("the link to " + peer + " broke: " + status.getCode()));
  }

  private void reopen(Stream current) {
    synchronized (this) {
      if (stream == current) {
        dropChannel();
      }
    }
    broken(current, Status.UNAVAILABLE);
  }

  private void fail(List<Call> calls, Supplier<RemotingException> reason) {
    if (calls.isEmpty()) {
      return;
    }
    RemotingException cause = reason.get();
    for (Call call : calls) {
      observer().failed();
      complete(call, () -> call.callback().complete(null, cause));
    }
  }

  /**
   * Completes a call on its executor. JRaft's executors are bounded and stop with the node. A
   * response that they reject must still be delivered, or a replicator would wait forever.
   */
  private void complete(Call call, Runnable answer) {
    Executor itsOwn = call.callback().executor();
    try {
      (itsOwn == null ? transport.callbacks() : itsOwn).execute(answer);
    } catch (RejectedExecutionException e) {
      transport.callbacks().execute(answer);
    }
  }

  /** One gRPC stream of the link, with its outstanding calls. State is guarded by the link. */
  private final class Stream implements StreamObserver<RaftFrame> {
    private final PendingCalls calls = new PendingCalls();
    private final CountDownLatch accepted = new CountDownLatch(1);
    private @Nullable StreamObserver<RaftFrame> out;
    private long lastCallId;

    void send(RaftFrame.Builder frame, Call call) {
      calls.add(++lastCallId, call);
      if (out != null) {
        out.onNext(frame.setCallId(lastCallId).build());
      }
    }

    void sendOneWay(RaftFrame.Builder frame) {
      if (out != null) {
        out.onNext(frame.setCallId(++lastCallId).build());
      }
    }

    boolean isSilent(long now) {
      long moment =
          now
              - (calls.awaitsVote()
                  ? transport.voteMillis().getAsInt() * 1_000_000L
                  : transport.silenceNanos());
      return calls.isWaitingSince(receivedNanos, moment)
          && (companion == null || companion.receivedNanos - moment < 0);
    }

    /** Tells the peer too, whose keep-alive ping may be queued behind the response. */
    void responseIsArriving() {
      synchronized (PeerLink.this) {
        receivedNanos = transport.clock().nanoTime();
        progressed(RaftLinkService.ARRIVING);
      }
      PeerLink.this.sendOneWay(PingRequest.newBuilder().setSendTimestamp(0).build());
    }

    /** Heartbeats and votes wait behind no transfer, and keep their timeouts. */
    private void progressed(long callId) {
      if (companion != null) {
        calls.progressed(callId, receivedNanos);
      }
    }

    @Override
    public void onNext(RaftFrame frame) {
      if (!transport.guard().accepts(peer, frame)) {
        reopen(this); // the guard refuses the next stream, and says why
        return;
      }
      observer().received(frame.getBody().size());
      Call call;
      boolean keepsUp;
      synchronized (PeerLink.this) {
        receivedNanos = transport.clock().nanoTime();
        if (stream == this) {
          disk = DiskReport.of(frame);
        }
        if (frame.getCallId() == RaftLinkService.ACCEPTED) {
          peerVersion = frame.getVersion();
          accepted.countDown();
          trying = false;
          redial.accepted();
          transport.callbacks().execute(connected);
          return;
        }
        progressed(frame.getCallId());
        if (frame.getCallId() == RaftLinkService.ARRIVING) {
          arrivalReports.incrementAndGet();
          return;
        }
        lacksSpace = frame.getLacksSpace();
        keepsUp = calls.keepsUp();
        call = calls.take(frame.getCallId());
        if (call == null) {
          return; // answered too late
        }
      }
      if (!call.hasEntries() && companion == null) {
        observer().answered(receivedNanos - call.sentNanos());
      }
      Message answer = RaftMessages.parse(frame);
      if (answer instanceof AppendEntriesResponse && !frame.getNoWaiters()) {
        transport.appends().awaitsCommits(new Endpoint(peer.host(), peer.port()));
      }
      if (keepsUp && call.hasEntries()) {
        answerHere(call.callback(), answer);
      } else {
        complete(call, () -> call.callback().complete(answer, null));
      }
    }

    /** An exception would end the stream. */
    private void answerHere(InvokeCallback callback, Message answer) {
      try {
        callback.complete(answer, null);
      } catch (RuntimeException e) {
        LOG.error("cannot handle a response from {}", peer, e);
      }
    }

    @Override
    public void onError(Throwable error) {
      broken(this, Status.fromThrowable(error));
    }

    @Override
    public void onCompleted() {
      broken(this, Status.UNAVAILABLE);
    }
  }
}
