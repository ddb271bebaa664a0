package io.leasehold.cluster;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.leasehold.api.etcdserverpb.DeleteRangeRequest;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.RequestOp;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.api.etcdserverpb.WatchCreateRequest;
import io.leasehold.api.etcdserverpb.WatchGrpc;
import io.leasehold.api.etcdserverpb.WatchRequest;
import io.leasehold.api.v1.AcquireRequest;
import io.leasehold.api.v1.LockRequest;
import io.leasehold.api.v1.LockRequests;
import io.leasehold.api.v1.LockResponses;
import io.leasehold.api.v1.LocksGrpc;
import io.leasehold.api.v3electionpb.ElectionGrpc;
import io.leasehold.api.v3electionpb.LeaderRequest;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.MetricsPage;
import io.leasehold.sockets.HostPort;
import io.leasehold.sockets.TcpRelay;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that many slow clients of large values exhaust neither the heap nor direct memory. */
@Timeout(300)
@Tag("cluster")
final class SlowClientsIT {
  private static final int CLIENTS = 100;
  private static final int BYTES = 1_500_000;
  private static final ByteString VALUE = ByteString.copyFrom(new byte[BYTES]);
  private static final Duration WAIT = Duration.ofSeconds(90);
  private static final String TOO_MANY = "etcdserver: too many requests";
  private static final RangeRequest ONE =
      RangeRequest.newBuilder().setKey(copyFromUtf8("k/0")).build();
  private static final RangeRequest ALL = ONE.toBuilder().setRangeEnd(copyFromUtf8("l")).build();

  @TempDir private static Path home;
  @AutoClose private static LoopbackCluster cluster;
  private static MemberProcess member;

  private final List<AutoCloseable> opened = new ArrayList<>();

  @BeforeAll
  static void start() {
    cluster = LoopbackCluster.start(home, "78m", 1);
    member = cluster.member(0);
    for (int i = 0; i < 3; i++) {
      member.keys().put(put("k/" + i, VALUE));
    }
    member.keys().put(put("small", VALUE.substring(0, 10_000)));
  }

  @AfterEach
  void allMemoryIsReleased() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
    assertThat(member.logText()).doesNotContain("ERROR", "Exception", "MemoryError");
    Conditions.await("no answer is held", WAIT, () -> sum("leasehold_answers_unsent_bytes") == 0);
  }

  private static double sum(String... parts) throws IOException {
    return MetricsPage.text(member)
        .lines()
        .filter(line -> !line.startsWith("#") && Arrays.stream(parts).allMatch(line::contains))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }

  private static PutRequest put(String key, ByteString value) {
    return PutRequest.newBuilder().setKey(copyFromUtf8(key)).setValue(value).build();
  }

  private ManagedChannel connect(int port) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", port)
            .usePlaintext()
            .flowControlWindow(64 << 10)
            .maxInboundMessageSize(1 << 28)
            .build();
    opened.add(channel::shutdownNow);
    return channel;
  }

  private <Q, A extends MessageLite> List<PausedCall<Q, A>> call(
      int count, MethodDescriptor<Q, A> method, Q request) {
    ManagedChannel channel = connect(member.clientPort());
    return Stream.generate(() -> new PausedCall<>(channel, method, request)).limit(count).toList();
  }

  private static void awaitAnswered(List<? extends PausedCall<?, ?>> calls) {
    Conditions.await("answers", WAIT, () -> calls.stream().allMatch(PausedCall::isAnswered));
    assertServesSmallCalls();
  }

  private static void assertServesSmallCalls() {
    assertThat(
            member.keys().range(ONE.toBuilder().setKey(copyFromUtf8("small")).build()).getCount())
        .isOne();
    member.revoke(member.grant(0, 60).getID());
  }

  /** Returns how many calls get their answer. All others must be refused. */
  private static int finish(List<? extends PausedCall<?, ?>> calls) {
    calls.forEach(PausedCall::resume);
    int answered = 0;
    for (PausedCall<?, ?> call : calls) {
      Status status = call.end.join();
      if (status.isOk()) {
        assertThat(call.bytes).hasValueGreaterThan(BYTES);
        answered++;
      } else {
        assertThat(status.getDescription()).isEqualTo(TOO_MANY);
      }
    }
    return answered;
  }

  @Test
  void plainRangesWaitForTheirTurn() throws IOException {
    double before = sum("grpc_server_handled_total", "\"Range\"", "\"OK\"");
    var ranges = call(CLIENTS, KVGrpc.getRangeMethod(), ONE);
    Conditions.await("an answer", WAIT, () -> ranges.stream().anyMatch(PausedCall::isAnswered));
    assertServesSmallCalls();
    assertThat(finish(ranges)).isEqualTo(CLIENTS);
    Conditions.await(
        "all count as OK",
        WAIT,
        () -> sum("grpc_server_handled_total", "\"Range\"", "\"OK\"") == before + CLIENTS + 1);
    assertThat(finish(call(CLIENTS, KVGrpc.getRangeStreamMethod(), ONE))).isEqualTo(CLIENTS);
  }

  @Test
  void otherReadsAreAnsweredOrRefused() {
    var reads =
        call(
            CLIENTS,
            KVGrpc.getTxnMethod(),
            TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestRange(ONE))
                .build());
    awaitAnswered(reads);
    assertThat(finish(reads)).isPositive();
    var leaders =
        call(
            CLIENTS,
            ElectionGrpc.getLeaderMethod(),
            LeaderRequest.newBuilder().setName(copyFromUtf8("k")).build());
    awaitAnswered(leaders);
    assertThat(finish(leaders)).isPositive();
  }

  @Test
  void refusedWritesAreNotApplied() {
    long before = member.status().getHeader().getRevision();
    var writes =
        call(
            CLIENTS,
            KVGrpc.getTxnMethod(),
            TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestPut(put("count", ByteString.EMPTY)))
                .addSuccess(RequestOp.newBuilder().setRequestRange(ALL))
                .build());
    awaitAnswered(writes);
    long applied = finish(writes);
    var puts =
        call(CLIENTS, KVGrpc.getPutMethod(), put("k/1", VALUE).toBuilder().setPrevKv(true).build());
    awaitAnswered(puts);
    applied += finish(puts);
    assertThat(member.status().getHeader().getRevision() - before).isPositive().isEqualTo(applied);
  }

  private Socket post(String path, String json) throws IOException {
    Socket socket = new Socket();
    opened.add(socket);
    socket.setReceiveBufferSize(32 << 10);
    socket.setSoTimeout((int) WAIT.toMillis());
    socket.connect(member.machine().client().address());
    String head =
        "POST " + path + " HTTP/1.0\r\nHost: 127.0.0.1\r\nContent-Length: " + json.length();
    socket.getOutputStream().write((head + "\r\n\r\n" + json).getBytes(US_ASCII));
    return socket;
  }

  private static void awaitAnswerOn(Socket socket) throws IOException {
    assertThat(socket.getInputStream().read()).isEqualTo('H');
  }

  @Test
  void rangesAsJsonAreAnsweredOrRefused() throws IOException {
    List<Socket> sockets = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      sockets.add(post("/v3/kv/range", "{\"key\":\"aw==\",\"range_end\":\"bA==\"}"));
    }
    for (Socket socket : sockets) {
      awaitAnswerOn(socket);
    }
    assertServesSmallCalls();
    for (Socket socket : sockets) {
      String answer = new String(socket.getInputStream().readAllBytes(), US_ASCII);
      assertThat(answer.substring(answer.length() - 60))
          .containsAnyOf("\"count\":\"3\"}", TOO_MANY);
    }
  }

  private static WatchRequest watch(String key, long revision) {
    return WatchRequest.newBuilder()
        .setCreateRequest(
            WatchCreateRequest.newBuilder().setKey(copyFromUtf8(key)).setStartRevision(revision))
        .build();
  }

  /** A loaded machine may pause a stream for so long that it is cut off. */
  private static void assertReceive(List<? extends PausedCall<?, ?>> streams, int values) {
    streams.forEach(PausedCall::resume);
    for (PausedCall<?, ?> stream : streams) {
      Conditions.await(
          "events", WAIT, () -> stream.bytes.get() / BYTES == values || stream.end.isDone());
      assertThat(stream.end.getNow(Status.UNAVAILABLE).getCode())
          .isEqualTo(Status.Code.UNAVAILABLE);
    }
    assertThat(streams).filteredOn(stream -> stream.end.isDone()).hasSizeLessThan(CLIENTS / 2);
  }

  @Test
  void watchersAndObserversTakeTurns() {
    var synced = call(CLIENTS, WatchGrpc.getWatchMethod(), watch("w", 0));
    awaitAnswered(synced);
    for (int i = 0; i < 4; i++) {
      member.keys().put(put("w", VALUE));
    }
    assertReceive(synced, 4);
    var late = call(CLIENTS, WatchGrpc.getWatchMethod(), watch("w", 1));
    awaitAnswered(late);
    assertReceive(late, 4);
    assertReceive(
        call(
            CLIENTS,
            ElectionGrpc.getObserveMethod(),
            LeaderRequest.newBuilder().setName(copyFromUtf8("k")).build()),
        1);
  }

  @Test
  void watchersThatDoNotReadMakeRoom() throws IOException {
    var paused = call(6, WatchGrpc.getWatchMethod(), watch("x", 0));
    awaitAnswered(paused);
    for (int i = 0; i < 4; i++) {
      awaitAnswerOn(post("/v3/watch", "{\"create_request\":{\"key\":\"eA==\"}}"));
    }
    for (int i = 0; i < 4; i++) {
      member.keys().put(put("x", VALUE));
    }
    var reader = call(1, WatchGrpc.getWatchMethod(), watch("x", 1)).get(0);
    reader.resume();
    Conditions.await("all events", WAIT, () -> reader.bytes.get() / BYTES == 4);
    assertThat(sum("leasehold_answers_aborted_total")).isPositive();
  }

  @Test
  void rangeThatIsCutOffIsNotCountedAsOk() throws Exception {
    String[] cancelled = {"grpc_server_handled_total", "\"Range\"", "\"Canceled\""};
    double before = sum(cancelled);
    awaitAnswered(call(1, KVGrpc.getRangeMethod(), ALL));
    awaitAnswered(
        call(
            1,
            KVGrpc.getRangeMethod(),
            ALL.toBuilder().setSortOrder(RangeRequest.SortOrder.DESCEND).build()));
    allMemoryIsReleased();
    Conditions.await(
        "both are counted", Duration.ofSeconds(20), () -> sum(cancelled) == before + 2);
  }

  @Test
  void previousValuesBeyondTheHeapAreNotRead() {
    for (int i = 0; i < 60; i++) {
      member.keys().put(put("d" + i, VALUE));
    }
    var all =
        DeleteRangeRequest.newBuilder().setKey(copyFromUtf8("d")).setRangeEnd(copyFromUtf8("e"));
    assertThatThrownBy(() -> member.keys().deleteRange(all.setPrevKv(true).build()))
        .hasMessageContaining("too large");
    long revision =
        member.keys().deleteRange(all.setPrevKv(false).build()).getHeader().getRevision();
    WatchRequest.Builder watch = watch("d", revision).toBuilder();
    watch.getCreateRequestBuilder().setRangeEnd(all.getRangeEnd()).setPrevKv(true);
    awaitAnswered(call(1, WatchGrpc.getWatchMethod(), watch.build()));
    Conditions.await("a warning", WAIT, () -> member.logText().contains("cancelled a watcher"));

    List<PausedCall<?, ?>> ofOneKey = new ArrayList<>();
    ManagedChannel channel = connect(member.clientPort());
    for (int i = 0; i < 30; i++) {
      WatchRequest.Builder one = watch("d" + i, revision).toBuilder();
      one.getCreateRequestBuilder().setPrevKv(true);
      ofOneKey.add(new PausedCall<>(channel, WatchGrpc.getWatchMethod(), one.build()));
    }
    assertReceive(ofOneKey, 1);
  }

  @Test
  void burstOfWritesWaitsForMemory() {
    var writes =
        call(
            12,
            KVGrpc.getTxnMethod(),
            TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestPut(put("count", ByteString.EMPTY)))
                .addFailure(RequestOp.newBuilder().setRequestRange(ALL))
                .build());
    writes.forEach(PausedCall::resume);
    assertThat(writes).extracting(write -> write.end.join()).allMatch(Status::isOk);
  }

  @Test
  void valuesOfWaitingCandidatesStayOnDisk() throws InterruptedException {
    ByteString name = copyFromUtf8("post");
    Semaphore answers = new Semaphore(0);
    var exchange =
        connect(member.clientPort()).newCall(LocksGrpc.getExchangeMethod(), CallOptions.DEFAULT);
    exchange.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(LockResponses message) {
            message.getResponsesList().stream()
                .filter(one -> one.getErrorCode() == 0)
                .forEach(one -> answers.release());
          }
        },
        new Metadata());
    exchange.request(Integer.MAX_VALUE);
    for (int lease = 1; lease <= 55; lease++) {
      var acquire =
          AcquireRequest.newBuilder()
              .setName(name)
              .setMode(AcquireRequest.Mode.CANDIDATE)
              .setValue(VALUE)
              .setLease(lease)
              .setTtl(3600)
              .setWaitMillis(-1)
              .setAttempt(1);
      exchange.sendMessage(
          LockRequests.newBuilder()
              .addRequests(LockRequest.newBuilder().setAcquire(acquire))
              .build());
      assertThat(answers.tryAcquire(WAIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }
    assertReceive(
        call(1, ElectionGrpc.getObserveMethod(), LeaderRequest.newBuilder().setName(name).build()),
        1);
    assertServesSmallCalls();
  }

  @Test
  @Tag("long")
  void threeSmallMembersSurviveAllKindsAtOnce() {
    try (LoopbackCluster three = LoopbackCluster.start(home.resolve("three"), "78m", 3)) {
      for (int i = 0; i < 3; i++) {
        three.leader().keys().put(put("k/" + i, VALUE));
      }
      var channels = three.members().stream().map(one -> connect(one.clientPort())).toList();
      for (int round = 0; round < 5; round++) {
        List<PausedCall<?, ?>> calls = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
          ManagedChannel to = channels.get(i % 3);
          var unused = new PausedCall<>(to, WatchGrpc.getWatchMethod(), watch("k/1", 1));
          calls.add(
              new PausedCall<>(
                  to,
                  KVGrpc.getPutMethod(),
                  put("k/1", VALUE).toBuilder().setPrevKv(i % 4 == 0).build()));
          calls.add(
              new PausedCall<>(
                  to, KVGrpc.getRangeMethod(), ALL.toBuilder().setSortTargetValue(i % 2).build()));
        }
        calls.forEach(PausedCall::resume);
        assertThat(calls)
            .extracting(call -> call.end.join())
            .allMatch(end -> end.isOk() || TOO_MANY.equals(end.getDescription()));
      }
    }
  }

  /** Returns a relay whose connections share one link from the member. */
  private TcpRelay narrowLink(MemberProcess to, long bytesPerSecond) {
    AtomicLong freeNanos = new AtomicLong(System.nanoTime());
    TcpRelay relay =
        new TcpRelay(
            new HostPort("127.0.0.1", 0),
            () ->
                new TcpRelay.Filter() {
                  @Override
                  public HostPort target() {
                    return to.machine().client();
                  }

                  @Override
                  public boolean passes(boolean isFromCaller, byte[] bytes, int length) {
                    if (!isFromCaller) {
                      long now = System.nanoTime();
                      long nanos = length * 1_000_000_000L / bytesPerSecond;
                      Conditions.letPass(
                          Duration.ofNanos(
                              freeNanos.updateAndGet(free -> Math.max(free, now) + nanos) - now));
                    }
                    return true;
                  }
                });
    opened.add(relay);
    return relay;
  }

  @Test
  @Tag("long")
  void onlyTheReaderWithoutProgressIsCutOff() {
    var slow =
        new PausedCall<>(connect(narrowLink(member, 35_000).port()), KVGrpc.getRangeMethod(), ONE);
    var paused = call(1, KVGrpc.getRangeMethod(), ALL).get(0);
    assertThat(finish(List.of(slow))).isOne();
    paused.resume();
    assertThat(paused.end.join().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
  }

  @Test
  @Tag("long")
  void twoHundredClientsListFiveMegabytesOverSixtyMegabits() throws IOException {
    try (LoopbackCluster large = LoopbackCluster.start(home.resolve("large"), "410m", 1)) {
      MemberProcess only = large.member(0);
      for (int i = 0; i < 100; i++) {
        only.keys().put(put("k/" + i, VALUE.substring(0, 50_000)));
      }
      int port = narrowLink(only, 7_500_000).port();
      assertThat(
              finish(
                  Stream.generate(
                          () -> new PausedCall<>(connect(port), KVGrpc.getRangeMethod(), ALL))
                      .limit(200)
                      .toList()))
          .isEqualTo(200);
      assertThat(MetricsPage.value(only, "process_resident_memory_bytes")).isLessThan(700e6);
    }
  }
}
