package io.leasehold.raft.jraft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.raft.leaderlease.LeaderStickiness;
import io.leasehold.raft.member.InboundLinks;
import io.leasehold.raft.member.Peer;
import io.leasehold.raft.member.PeerIdentity;
import io.leasehold.raft.net.PeerTraffic;
import io.leasehold.raft.proto.v1.RaftFrame;
import java.util.ArrayDeque;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RaftLinkServiceTest {
  private static final long TERM = 3;
  private static final int ELECTION_MILLIS = 1000;
  private static final long MILLI = 1_000_000;

  private final AtomicLong now = new AtomicLong();
  private final LeaderStickiness stickiness = new LeaderStickiness(now::get, 0);
  private final ArrayDeque<Runnable> held = new ArrayDeque<>();
  private final RaftLinkService service =
      new RaftLinkService(
          stickiness, new OpenGuard(), new InboundLinks(), PeerTraffic.UNOBSERVED, held::add);
  private final ArrayDeque<RaftFrame> answered = new ArrayDeque<>();
  private final AtomicInteger aborted = new AtomicInteger();

  @BeforeEach
  void start() {
    service.start(term -> true);
    service.onLeaderDisconnected(aborted::incrementAndGet);
  }

  @Test
  void voterTakesTheWindowFromTheMessage() throws Exception {
    StreamObserver<RaftFrame> leader = open("n1");
    leader.onNext(heartbeat(200_000));
    handle();
    assertThat(stickiness.nanosToVote()).isEqualTo(200 * MILLI);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void responseReportsWhetherClientsWait(boolean hasWaiters) throws Exception {
    StreamObserver<RaftFrame> leader = open("n1");
    answered.clear();
    service.reportWaiters(() -> hasWaiters);

    leader.onNext(heartbeat(200_000));
    handle();

    assertThat(answered).extracting(RaftFrame::getNoWaiters).containsExactly(!hasWaiters);
  }

  @Test
  void leaderThatAnnouncesNoWindowHasTheLongOne() throws Exception {
    StreamObserver<RaftFrame> leader = open("n1");
    leader.onNext(heartbeat(0));
    handle();
    assertThat(stickiness.nanosToVote()).isEqualTo(800 * MILLI);
  }

  @Test
  void leaderCountsAsDisconnectedWhenItsLastStreamEnds() throws Exception {
    StreamObserver<RaftFrame> entries = open("n1");
    StreamObserver<RaftFrame> heartbeats = open("n1");
    StreamObserver<RaftFrame> follower = open("n2");
    heartbeats.onNext(heartbeat(200_000));
    handle();
    heartbeats.onError(new IllegalStateException("broken"));
    follower.onError(new IllegalStateException("broken"));
    assertThat(aborted).hasValue(0);
    entries.onError(new IllegalStateException("broken"));
    assertThat(aborted).hasValue(1);
  }

  @Test
  void messageThatOutlivesItsStreamIsIgnored() throws Exception {
    service.start(term -> false);
    StreamObserver<RaftFrame> leader = open("n1");
    now.addAndGet(5);
    leader.onNext(heartbeat(200_000));
    leader.onError(new IllegalStateException("broken"));
    handle();
    assertThat(stickiness.silenceNanos()).isEqualTo(5);
  }

  @Test
  void messageOfAnotherIncarnationIsNotHandled() throws Exception {
    open("n1").onNext(heartbeat(200_000).toBuilder().setHistory(7).build());
    assertThat(stickiness.nanosToVote()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void heartbeatToAHangingDiskIsAPromiseUnlessItsTermMustBeWritten(boolean isOfCurrentTerm)
      throws Exception {
    service.start(term -> isOfCurrentTerm);
    service.spareDiskWhile(() -> true);
    open("n1").onNext(heartbeat(200_000));
    assertThat(held).isEmpty();
    assertThat(stickiness.nanosToVote()).isEqualTo(isOfCurrentTerm ? 200 * MILLI : 0);
  }

  @Test
  void entriesAreRefusedWhileTheDiskHangs() throws Exception {
    EntryMeta entry =
        EntryMeta.newBuilder().setTerm(TERM).setType(EntryType.ENTRY_TYPE_NO_OP).build();
    assertRefusedWhileTheDiskHangs(append().addEntries(entry).build());
  }

  @Test
  void aProbeThatMatchesIsRefusedWhileTheDiskHangs() throws Exception {
    answerAppendsWith(AppendEntriesResponse.newBuilder().setTerm(TERM).setSuccess(true).build());
    assertRefusedWhileTheDiskHangs(append().setData(ByteString.EMPTY).build());
  }

  @Test
  void aProbeFindsTheEndOfTheLogWhileTheDiskHangs() throws Exception {
    AppendEntriesResponse mismatch =
        AppendEntriesResponse.newBuilder()
            .setTerm(TERM)
            .setSuccess(false)
            .setLastLogIndex(4)
            .build();
    answerAppendsWith(mismatch);
    assertThat(askWhileTheDiskHangs(append().setData(ByteString.EMPTY).build()))
        .isEqualTo(mismatch.toByteString());
  }

  @Test
  void aHeartbeatSucceedsWhileTheDiskHangs() throws Exception {
    AppendEntriesResponse success =
        AppendEntriesResponse.newBuilder().setTerm(TERM).setSuccess(true).build();
    answerAppendsWith(success);
    assertThat(askWhileTheDiskHangs(append().build())).isEqualTo(success.toByteString());
  }

  @Test
  void aSnapshotIsRefusedWhileTheDiskHangs() throws Exception {
    InstallSnapshotRequest request =
        InstallSnapshotRequest.newBuilder()
            .setGroupId("nobody")
            .setServerId("n1:1")
            .setPeerId("n2:1")
            .setTerm(TERM)
            .setMeta(SnapshotMeta.newBuilder().setLastIncludedIndex(9).setLastIncludedTerm(TERM))
            .setUri("remote://n1:1/1")
            .build();
    assertRefusedWhileTheDiskHangs(request);
  }

  private void answerAppendsWith(AppendEntriesResponse response) {
    service.registerProcessor(
        new RpcProcessor<AppendEntriesRequest>() {
          @Override
          public void handleRequest(RpcContext context, AppendEntriesRequest request) {
            context.sendResponse(response);
          }

          @Override
          public String interest() {
            return AppendEntriesRequest.class.getName();
          }
        });
  }

  private void assertRefusedWhileTheDiskHangs(Message request) throws Exception {
    assertThat(ErrorResponse.parseFrom(askWhileTheDiskHangs(request)).getErrorCode())
        .isEqualTo(RaftError.EBUSY.getNumber());
  }

  private ByteString askWhileTheDiskHangs(Message request) throws Exception {
    service.spareDiskWhile(() -> true);
    open("n1")
        .onNext(
            RaftFrame.newBuilder()
                .setCallId(7)
                .setMessageType(request.getDescriptorForType().getFullName())
                .setBody(request.toByteString())
                .build());
    assertThat(held).isEmpty();
    assertThat(answered.getLast().getCallId()).isEqualTo(7);
    return answered.getLast().getBody();
  }

  private void handle() {
    while (!held.isEmpty()) {
      held.remove().run();
    }
  }

  private StreamObserver<RaftFrame> open(String name) throws Exception {
    Peer caller =
        new Peer(
            name,
            "id-" + name,
            ELECTION_MILLIS,
            null,
            null,
            ClusterVersion.NEWEST,
            0,
            new OpenGuard().viewFor(null));
    Callable<StreamObserver<RaftFrame>> exchange = () -> service.exchange(new Answers());
    return Context.ROOT.withValue(PeerIdentity.CALLER, caller).call(exchange);
  }

  private static AppendEntriesRequest.Builder append() {
    return AppendEntriesRequest.newBuilder()
        .setGroupId("nobody")
        .setServerId("n1:1")
        .setPeerId("n2:1")
        .setTerm(TERM)
        .setPrevLogIndex(0)
        .setPrevLogTerm(0)
        .setCommittedIndex(0);
  }

  private static RaftFrame heartbeat(long windowMicros) {
    AppendEntriesRequest request = append().build();
    return RaftFrame.newBuilder()
        .setCallId(1)
        .setMessageType(request.getDescriptorForType().getFullName())
        .setBody(request.toByteString())
        .setVoteWindowMicros(windowMicros)
        .build();
  }

  /** Records the answers of one stream. */
  private final class Answers extends ServerCallStreamObserver<RaftFrame> {
    @Override
    public void onNext(RaftFrame frame) {
      answered.add(frame);
    }

    @Override
    public void onError(Throwable error) {}

    @Override
    public void onCompleted() {}

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public void setOnCancelHandler(Runnable handler) {}

    @Override
    public void setCompression(String compression) {}

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void setOnReadyHandler(Runnable handler) {}

    @Override
    public void request(int count) {}

    @Override
    public void setMessageCompression(boolean enable) {}

    @Override
    public void disableAutoInboundFlowControl() {}
  }
}
