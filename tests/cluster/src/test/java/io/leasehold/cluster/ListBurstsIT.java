package io.leasehold.cluster;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.RequestOp;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.MetricsPage;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a member with the chart's heap serves more lists at once than fit into its memory. */
@Timeout(120)
@Tag("cluster")
final class ListBurstsIT {
  private static final int KEYS = 100;
  private static final int LIST_BYTES = 5_000_000;
  private static final RangeRequest LIST =
      RangeRequest.newBuilder().setKey(copyFromUtf8("k")).setRangeEnd(copyFromUtf8("l")).build();

  @AutoClose private static LoopbackCluster cluster;
  private static MemberProcess member;

  @AutoClose("shutdownNow")
  private final ManagedChannel channel =
      NettyChannelBuilder.forAddress("127.0.0.1", member.clientPort())
          .usePlaintext()
          .flowControlWindow(1 << 20)
          .maxInboundMessageSize(2 * LIST_BYTES)
          .build();

  @BeforeAll
  static void fill(@TempDir Path home) {
    cluster = LoopbackCluster.start(home, "410m", 1);
    member = cluster.member(0);
    ByteString value = ByteString.copyFrom(new byte[LIST_BYTES / KEYS]);
    for (int i = 0; i < KEYS; i++) {
      member
          .keys()
          .put(PutRequest.newBuilder().setKey(copyFromUtf8("k" + i)).setValue(value).build());
    }
  }

  @Test
  void twentyListsAsJson() {
    HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    HttpRequest list =
        HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + member.clientPort() + "/v3/kv/range"))
            .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"aw==\",\"range_end\":\"bA==\"}"))
            .build();
    List<CompletableFuture<String>> ends =
        Stream.generate(() -> client.sendAsync(list, HttpResponse.BodyHandlers.ofString()))
            .limit(20)
            .map(answer -> answer.thenApply(ListBurstsIT::lastField))
            .toList();
    assertThat(ends).extracting(CompletableFuture::join).containsOnly("\"count\":\"100\"}");
  }

  private static String lastField(HttpResponse<String> answer) {
    return answer.body().substring(answer.body().lastIndexOf(',') + 1);
  }

  @Test
  void thirtySortedLists() {
    assertServesThirty(
        KVGrpc.getRangeMethod(),
        LIST.toBuilder().setSortOrder(RangeRequest.SortOrder.DESCEND).build());
  }

  @Test
  void thirtyListsInTransactions() {
    assertServesThirty(
        KVGrpc.getTxnMethod(),
        TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestRange(LIST)).build());
  }

  /** The clients read only once the member has run out of memory for their answers. */
  private <Q, A extends MessageLite> void assertServesThirty(
      MethodDescriptor<Q, A> method, Q request) {
    var calls =
        Stream.generate(() -> new PausedCall<>(channel, method, request)).limit(30).toList();
    Conditions.await(
        "each list is answered or waits",
        Duration.ofSeconds(60),
        () -> {
          long open = calls.stream().filter(call -> !call.isAnswered()).count();
          return open == 0
              || MetricsPage.text(member).contains("\nleasehold_reads_waiting " + open + ".");
        });
    calls.forEach(PausedCall::resume);
    assertThat(calls).extracting(call -> call.end.join()).allMatch(Status::isOk);
    assertThat(calls).allMatch(call -> call.bytes.get() > LIST_BYTES);
  }
}
