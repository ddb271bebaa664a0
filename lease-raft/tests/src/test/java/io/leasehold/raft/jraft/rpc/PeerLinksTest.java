package io.leasehold.raft.jraft.rpc;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.net.NettyEventLoops;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.leaderlease.LeaderLease;
import io.leasehold.raft.leaderlease.LeaderStickiness;
import io.leasehold.raft.leaderlease.VoteWindow;
import io.leasehold.raft.net.PeerRoutes;
import io.leasehold.raft.net.PeerTraffic;
import io.leasehold.raft.proto.v1.RaftFrame;
import io.leasehold.raft.proto.v1.RaftLinkGrpc;
import io.leasehold.tls.port.PeerTls;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests one member's links against a peer that responds only to pings and entries. */
class PeerLinksTest {
  private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int LONG_MILLIS = 3_600_000;
  private static final int WAIT_SECONDS = 10;
  private static final Message PING = PingRequest.newBuilder().setSendTimestamp(0).build();
  private static final Message ALIVE = ErrorResponse.newBuilder().setErrorCode(0).build();
  private static final Message PROBE = entries(0, 0);
  private static final Message ENTRIES = entries(1, 0);
  private static final Message MANY_ENTRIES = entries(1, 1 << 20);
  private static final Message STORED =
      AppendEntriesResponse.newBuilder().setTerm(1).setSuccess(true).build();
  private static final String LOOP = "test-link";
  private static final Message FETCH =
      GetFileRequest.newBuilder()
          .setReaderId(1)
          .setFilename("state")
          .setCount(1)
          .setOffset(0)
          .build();

  private final AtomicLong nanos = new AtomicLong();
  private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);
  private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
  private volatile boolean answersPings = true;
  private volatile boolean answersEntries = true;
  private volatile boolean lacksSpace;
  private volatile boolean hasNoWaiters;
  private final BlockingQueue<Integer> awaiting = new LinkedBlockingQueue<>();
  private final EventLoopGroup loops = NettyEventLoops.group(LOOP, 1);
  private Server peer;
  private PeerLinks links;

  @BeforeEach
  void connect() throws Exception {
    peer =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .directExecutor()
            .addService(new Peer())
            .build()
            .start();
    links =
        new PeerLinks(
            new PeerAddress("127.0.0.1", peer.getPort()), transport(PeerRoutes.DIRECT), () -> {});
    assertThat(links.awaitConnected(LONG_MILLIS)).isTrue();
  }

  @AfterEach
  void stop() throws InterruptedException {
    links.close();
    var unused = loops.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS);
    timer.shutdownNow();
    peer.shutdownNow();
    assertThat(peer.awaitTermination(10, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void fetchThatTakesLongIsNotCutOffWhileThePeerLives() throws Exception {
    CompletableFuture<Object> answer = call(FETCH);
    assertThat(next()).isEqualTo("GetFileRequest");
    for (int i = 0; i < 20; i++) {
      nanos.addAndGet(SILENCE_NANOS / 4);
      lookAfterUntilPinged();
    }
    assertThat(answer).isNotDone();
  }

  @Test
  void peerSaysWithEachAnswerWhetherItLacksSpace() throws Exception {
    assertThat(links.space()).isEqualTo(Replicators.Space.ENOUGH);
    lacksSpace = true;
    assertThat(call(PING).get(WAIT_SECONDS, TimeUnit.SECONDS)).isNotNull();
    assertThat(links.space()).isEqualTo(Replicators.Space.LACKING);
    lacksSpace = false;
    assertThat(call(PING).get(WAIT_SECONDS, TimeUnit.SECONDS)).isNotNull();
    assertThat(links.space()).isEqualTo(Replicators.Space.ENOUGH);
    lacksSpace = true;
    assertThat(call(PING).get(WAIT_SECONDS, TimeUnit.SECONDS)).isNotNull();
    links.close(); // its disk was full, and it is down
    assertThat(links.space()).isEqualTo(Replicators.Space.LACKING);
  }

  @Test
  void followerAwaitsCommitsUnlessItsResponseSaysOtherwise() throws Exception {
    call(PING).get(WAIT_SECONDS, TimeUnit.SECONDS);
    hasNoWaiters = true;
    call(ENTRIES).get(WAIT_SECONDS, TimeUnit.SECONDS);
    assertThat(awaiting).isEmpty();

    hasNoWaiters = false;
    call(ENTRIES).get(WAIT_SECONDS, TimeUnit.SECONDS);
    assertThat(awaiting).containsExactly(peer.getPort());
  }

  @Test
  void peerThatFallsSilentIsCutOff() throws Exception {
    answersPings = false;
    CompletableFuture<Object> answer = call(FETCH);
    assertThat(next()).isEqualTo("GetFileRequest");
    nanos.addAndGet(SILENCE_NANOS / 2);
    links.maintain();
    assertThat(next()).isEqualTo("PingRequest");
    assertThat(answer).isNotDone();
    nanos.addAndGet(SILENCE_NANOS + 1);
    links.maintain();
    assertThatThrownBy(() -> answer.get(WAIT_SECONDS, TimeUnit.SECONDS))
        .hasCauseInstanceOf(RemotingException.class);
  }

  @Test
  void silenceOfThePeerIsNoticedOnTheUrgentLinkAlone() throws Exception {
    CompletableFuture<Object> answer = call(PING);
    assertThat(answer.get(WAIT_SECONDS, TimeUnit.SECONDS)).isNotNull();
    answersPings = false;
    CompletableFuture<Object> unanswered = call(PING);
    nanos.addAndGet(SILENCE_NANOS + 1);
    links.maintain();
    assertThatThrownBy(() -> unanswered.get(WAIT_SECONDS, TimeUnit.SECONDS))
        .hasCauseInstanceOf(RemotingException.class);
  }

  @Test
  void appendResponseIsHandledOnTheEventLoop() throws Exception {
    CompletableFuture<String> thread = new CompletableFuture<>();
    links.call(
        ENTRIES, false, onAnswer(() -> thread.complete(Thread.currentThread().getName())), 1000);
    assertThat(thread.get(WAIT_SECONDS, TimeUnit.SECONDS)).startsWith(LOOP);
  }

  @Test
  void responseToAProbeOrLargeAppendIsHandledOnTheCallersExecutor() throws Exception {
    for (Message request : List.of(PROBE, MANY_ENTRIES)) {
      BlockingQueue<String> threads = new LinkedBlockingQueue<>();
      links.call(request, false, onAnswerBy(timer, threads), LONG_MILLIS);
      assertThat(threads.poll(WAIT_SECONDS, TimeUnit.SECONDS)).isNotNull().doesNotStartWith(LOOP);
    }
  }

  @Test
  void responsesOfABackloggedPeerAreHandledOnTheCallersExecutor() throws Exception {
    answersEntries = false;
    BlockingQueue<String> threads = new LinkedBlockingQueue<>();
    for (int i = 0; i < 100; i++) {
      links.call(ENTRIES, false, onAnswerBy(timer, threads), LONG_MILLIS);
      assertThat(next()).isEqualTo("AppendEntriesRequest");
    }
    answersEntries = true;
    links.call(ENTRIES, false, onAnswerBy(timer, threads), LONG_MILLIS);
    assertThat(threads.poll(WAIT_SECONDS, TimeUnit.SECONDS)).isNotNull().doesNotStartWith(LOOP);
  }

  @Test
  void throwingCallbackDoesNotBreakTheLink() throws Exception {
    links.call(
        ENTRIES,
        false,
        onAnswer(
            () -> {
              throw new IllegalStateException("on purpose");
            }),
        LONG_MILLIS);
    assertThat(call(ENTRIES).get(WAIT_SECONDS, TimeUnit.SECONDS)).isEqualTo(STORED);
    assertThat(links.isConnected()).isTrue();
  }

  @Test
  void appendFailureIsHandledOnTheCallersExecutor() throws Exception {
    answersEntries = false;
    CompletableFuture<Throwable> failure = new CompletableFuture<>();
    AtomicReference<Runnable> handed = new AtomicReference<>();
    links.call(
        ENTRIES,
        false,
        new Callback((result, error) -> failure.complete(error), handed::set),
        1000);
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
    links.maintain();
    assertThat(failure).isNotDone();
    handed.get().run();
    assertThat(failure).isCompletedWithValueMatching(InvokeTimeoutException.class::isInstance);
  }

  @Test
  void peerThatIsNotReachedIsLookedForAtItsNextAddress() throws Exception {
    PeerAddress known = new PeerAddress("known.to.raft", 1);
    PeerAddress former = new PeerAddress("127.0.0.1", 1); // no server listens there
    AtomicReference<PeerAddress> way = new AtomicReference<>(former);
    PeerRoutes routes =
        new PeerRoutes() {
          @Override
          public PeerAddress toward(PeerAddress asked) {
            assertThat(asked).isEqualTo(known);
            return way.get();
          }

          @Override
          public void notReached(PeerAddress asked, PeerAddress tried) {
            assertThat(tried).isEqualTo(former);
            way.set(new PeerAddress("127.0.0.1", peer.getPort()));
          }
        };
    PeerLinks moved = new PeerLinks(known, transport(routes), () -> {});
    try {
      await()
          .until(
              () -> {
                moved.maintain();
                return moved.awaitConnected(10);
              });
    } finally {
      moved.close();
    }
  }

  /** A probe goes out only when the one before was answered, so this waits for that, too. */
  private void lookAfterUntilPinged() throws InterruptedException {
    String message = null;
    for (int i = 0; i < 1000 && message == null; i++) {
      links.maintain();
      message = received.poll(10, TimeUnit.MILLISECONDS);
      if (message == null) {
        nanos.addAndGet(SILENCE_NANOS / 1000);
      }
    }
    assertThat(message).isEqualTo("PingRequest");
  }

  private @Nullable String next() throws InterruptedException {
    return received.poll(WAIT_SECONDS, TimeUnit.SECONDS);
  }

  /** Handles the end of a call, on the executor if the link asks for one. */
  record Callback(BiConsumer<Object, Throwable> done, Executor executor) implements InvokeCallback {
    @Override
    public void complete(@Nullable Object result, @Nullable Throwable error) {
      done.accept(result, error);
    }
  }

  private static InvokeCallback onAnswer(Runnable then) {
    return new InvokeCallback() {
      @Override
      public void complete(@Nullable Object result, @Nullable Throwable error) {
        then.run();
      }

      @Override
      public Executor executor() {
        throw new AssertionError("no executor is to be asked for");
      }
    };
  }

  /** Notes the thread that an answer is handled on. */
  private static InvokeCallback onAnswerBy(Executor executor, BlockingQueue<String> threads) {
    return new Callback((result, error) -> threads.add(Thread.currentThread().getName()), executor);
  }

  private static Message entries(int count, int bytes) {
    AppendEntriesRequest.Builder request =
        AppendEntriesRequest.newBuilder()
            .setGroupId("group")
            .setServerId("here")
            .setPeerId("there")
            .setTerm(1)
            .setPrevLogTerm(1)
            .setPrevLogIndex(0)
            .setCommittedIndex(0)
            .setData(ByteString.copyFrom(new byte[bytes]));
    for (int i = 0; i < count; i++) {
      request.addEntries(
          EntryMeta.newBuilder()
              .setTerm(1)
              .setType(EntryType.ENTRY_TYPE_DATA)
              .setDataLen(bytes / count));
    }
    return request.build();
  }

  private CompletableFuture<Object> call(Message request) throws RemotingException {
    CompletableFuture<Object> answer = new CompletableFuture<>();
    links.call(
        request,
        false,
        new Callback(
            (result, error) -> {
              if (error == null) {
                answer.complete(result);
              } else {
                answer.completeExceptionally(error);
              }
            },
            Runnable::run),
        LONG_MILLIS);
    return answer;
  }

  private PeerLinkContext transport(PeerRoutes routes) {
    return new PeerLinkContext(
        MetadataUtils.newAttachHeadersInterceptor(new Metadata()),
        new OpenGuard(),
        PeerTls.plainText(),
        List.of(),
        loops,
        routes,
        new LeaderStickiness(nanos::get, SILENCE_NANOS),
        new LeaderLease(nanos::get, () -> 1, true, new VoteWindow(1000)),
        Replicators.beforeStart(),
        (follower, term, sentNanos) -> {},
        new IgnoredAppends() {
          @Override
          public void awaitsCommits(Endpoint follower) {
            awaiting.add(follower.getPort());
          }
        },
        PeerTraffic.UNOBSERVED,
        nanos::get,
        timer,
        Runnable::run,
        SILENCE_NANOS,
        () -> (int) (3 * SILENCE_NANOS / 1_000_000));
  }

  static class IgnoredAppends implements AppendListener {
    @Override
    public AppendEntriesRequest prepare(Endpoint follower, AppendEntriesRequest request) {
      return request;
    }

    @Override
    public void awaitsCommits(Endpoint follower) {}

    @Override
    public void sent(Endpoint follower, long committedIndex) {}

    @Override
    public void stored(Endpoint follower, long lastIndex) {}

    @Override
    public void lost(Endpoint follower) {}
  }

  /** Notes each message it gets. */
  private final class Peer extends RaftLinkGrpc.RaftLinkImplBase {
    @Override
    public StreamObserver<RaftFrame> exchange(StreamObserver<RaftFrame> answers) {
      answers.onNext(
          RaftFrame.newBuilder()
              .setCallId(RaftLinkService.ACCEPTED)
              .setVersion(ClusterVersion.NEWEST)
              .build());
      return new StreamObserver<>() {
        @Override
        public void onNext(RaftFrame frame) {
          String type = frame.getMessageType();
          if (answersPings && type.equals(PING.getDescriptorForType().getFullName())) {
            answer(frame, ALIVE);
          } else if (answersEntries && type.equals(ENTRIES.getDescriptorForType().getFullName())) {
            answer(frame, STORED);
          }
          received.add(type.substring(type.lastIndexOf('.') + 1));
        }

        private void answer(RaftFrame frame, Message answer) {
          answers.onNext(
              RaftFrame.newBuilder()
                  .setCallId(frame.getCallId())
                  .setMessageType(answer.getDescriptorForType().getFullName())
                  .setBody(answer.toByteString())
                  .setLacksSpace(lacksSpace)
                  .setNoWaiters(hasNoWaiters)
                  .build());
        }

        @Override
        public void onError(Throwable error) {}

        @Override
        public void onCompleted() {
          answers.onCompleted();
        }
      };
    }
  }
}
