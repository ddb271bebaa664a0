package io.leasehold.server.gateway;

import static io.leasehold.server.fake.KeyCalls.bytes;
import static io.leasehold.server.fake.KeyCalls.putRequest;
import static io.leasehold.server.fake.KeyCalls.rangeRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.UnpooledByteBufAllocator;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.leasehold.api.etcdserverpb.Compare;
import io.leasehold.api.etcdserverpb.Compare.CompareResult;
import io.leasehold.api.etcdserverpb.Compare.CompareTarget;
import io.leasehold.api.etcdserverpb.HashResponse;
import io.leasehold.api.etcdserverpb.LeaseGrantRequest;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveResponse;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.api.etcdserverpb.WatchCreateRequest;
import io.leasehold.api.etcdserverpb.WatchRequest;
import io.leasehold.api.etcdserverpb.WatchResponse;
import io.leasehold.api.mvccpb.Event;
import io.leasehold.api.mvccpb.Event.EventType;
import io.leasehold.api.mvccpb.KeyValue;
import io.leasehold.api.v1.Holder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests JSON conversion against the texts that etcd 3.5 returns and its clients send. */
final class JsonMessagesTest {
  private static final int TEXT_BYTES_MAX = 1 << 20;

  private final ByteBufAllocator allocator = UnpooledByteBufAllocator.DEFAULT;
  private final FieldNames names =
      new FieldNames(
          List.of(
              HashResponse.getDescriptor(),
              Holder.getDescriptor(),
              LeaseGrantRequest.getDescriptor(),
              LeaseKeepAliveResponse.getDescriptor(),
              TxnRequest.getDescriptor(),
              WatchRequest.getDescriptor(),
              WatchResponse.getDescriptor()));
  private final JsonReader reader = new JsonReader(names, TEXT_BYTES_MAX);
  private final JsonWriter writer = new JsonWriter(names);

  private static String text(ByteBuf json) {
    String text = json.toString(StandardCharsets.UTF_8);
    json.release();
    return text;
  }

  private Message read(Message type, String json) throws IOException {
    return reader.read(type, new ByteArrayInputStream(json.getBytes(StandardCharsets.UTF_8)));
  }

  @Test
  void numbersOf64BitsAreStringsAndDefaultsAreLeftOut() {
    ResponseHeader header =
        ResponseHeader.newBuilder().setClusterId(-1).setMemberId(2).setRaftTerm(3).build();
    assertThat(text(writer.answer(header(header), allocator)))
        .isEqualTo(
            "{\"header\":{\"cluster_id\":\"18446744073709551615\",\"member_id\":\"2\","
                + "\"raft_term\":\"3\"},\"ID\":\"-5\"}");
    assertThat(text(writer.answer(HashResponse.newBuilder().setHash(-1).build(), allocator)))
        .isEqualTo("{\"hash\":4294967295}");
  }

  private static LeaseKeepAliveResponse header(ResponseHeader header) {
    return LeaseKeepAliveResponse.newBuilder().setHeader(header).setID(-5).build();
  }

  @Test
  void mapsAreObjects() {
    Holder holder =
        Holder.newBuilder().setName("web-3").putLabels("host", "h").putLabels("<b>", "\"").build();
    assertThat(text(writer.answer(holder, allocator)))
        .isIn(
            "{\"name\":\"web-3\",\"labels\":{\"host\":\"h\",\"<b>\":\"\\\"\"}}",
            "{\"name\":\"web-3\",\"labels\":{\"<b>\":\"\\\"\",\"host\":\"h\"}}");
  }

  @Test
  void watchEventsUseEtcdsJsonFormat() {
    Event put =
        Event.newBuilder()
            .setKv(
                KeyValue.newBuilder().setKey(bytes("a")).setValue(bytes("~?>")).setModRevision(7))
            .build();
    Event delete =
        Event.newBuilder()
            .setType(EventType.DELETE)
            .setKv(KeyValue.newBuilder().setKey(bytes("a")).setModRevision(8))
            .build();
    WatchResponse response = WatchResponse.newBuilder().addEvents(put).addEvents(delete).build();
    assertThat(text(writer.part(response, allocator)))
        .isEqualTo(
            "{\"result\":{\"events\":["
                + "{\"kv\":{\"key\":\"YQ==\",\"mod_revision\":\"7\",\"value\":\"fj8+\"}},"
                + "{\"type\":\"DELETE\",\"kv\":{\"key\":\"YQ==\",\"mod_revision\":\"8\"}}]}}\n");
  }

  @Test
  void refusalsHaveTheFieldsThatClientsOfEachVersionRead() {
    Status status = Status.NOT_FOUND.withDescription("no \"such\" lease\n");
    assertThat(text(writer.refusal(status, allocator)))
        .isEqualTo(
            "{\"error\":\"no \\\"such\\\" lease\\n\",\"code\":5,"
                + "\"message\":\"no \\\"such\\\" lease\\n\"}");
    assertThat(text(writer.refusalPart(status, HttpResponseStatus.NOT_FOUND, allocator)))
        .isEqualTo(
            "{\"error\":{\"grpc_code\":5,\"http_code\":404,"
                + "\"message\":\"no \\\"such\\\" lease\\n\","
                + "\"http_status\":\"Not Found\",\"code\":5}}\n");
  }

  @Test
  void requestsOfPatroniAreRead() throws Exception {
    String json =
        "{\"compare\": [{\"target\": \"CREATE\", \"create_revision\": 0, \"key\": \"YQ==\"}],"
            + " \"success\": [{\"request_put\": {\"key\": \"YQ==\", \"value\": \"MQ==\","
            + " \"lease\": \"123\"}}]}";
    TxnRequest request = (TxnRequest) read(TxnRequest.getDefaultInstance(), json);
    assertThat(request.getCompareList())
        .containsExactly(
            Compare.newBuilder()
                .setResult(CompareResult.EQUAL)
                .setTarget(CompareTarget.CREATE)
                .setCreateRevision(0)
                .setKey(bytes("a"))
                .build());
    assertThat(request.getSuccess(0).getRequestPut())
        .isEqualTo(putRequest("a", "1").setLease(123).build());
    json =
        "{\"create_request\": {\"key\": \"YQ==\", \"start_revision\": \"223\", \"filters\": []}}";
    assertThat(((WatchRequest) read(WatchRequest.getDefaultInstance(), json)).getCreateRequest())
        .isEqualTo(
            WatchCreateRequest.newBuilder().setKey(bytes("a")).setStartRevision(223).build());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"TTL\":30}",
        "{\"TTL\":\"30\"}",
        " {\"TTL\":3e1,\"ID\":null,\"new\":{\"a\":[1,{}]}} trailing",
        "{\"TTL\":30.0}",
        "{\"TTL\":1,\"TTL\":30}",
      })
  void numbersAreTakenInEachForm(String json) throws Exception {
    assertThat(read(LeaseGrantRequest.getDefaultInstance(), json))
        .isEqualTo(LeaseGrantRequest.newBuilder().setTTL(30).build());
  }

  @Test
  void fieldsBytesAndEnumsAreTakenInEachForm() throws Exception {
    RangeRequest expected =
        rangeRequest("~?>")
            .setRangeEnd(bytes("a"))
            .setSortTarget(RangeRequest.SortTarget.MOD)
            .build();
    for (String range :
        List.of(
            "{\"key\":\"fj8+\",\"range_end\":\"YQ==\",\"sort_target\":\"MOD\"}",
            "{\"key\":\"fj8-\",\"rangeEnd\":\"YQ\",\"sortTarget\":3}")) {
      String json = "{\"success\":[{\"request_range\":" + range + "}]}";
      TxnRequest request = (TxnRequest) read(TxnRequest.getDefaultInstance(), json);
      assertThat(request.getSuccess(0).getRequestRange()).isEqualTo(expected);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " \n"})
  void emptyBodyIsADefaultRequest(String json) throws Exception {
    assertThat(read(LeaseGrantRequest.getDefaultInstance(), json))
        .isEqualTo(LeaseGrantRequest.getDefaultInstance());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[]",
        "null",
        "{\"compare\":{}}",
        "{\"compare\":[null]}",
        "{\"compare\":[{\"key\":\"*\"}]}",
        "{\"compare\":[{\"key\":1}]}",
        "{\"compare\":[{\"target\":\"NONE\"}]}",
        "{\"compare\":[{\"version\":1.5}]}",
        "{\"compare\":[{\"version\":\"9223372036854775808\"}]}",
        "{\"compare\":[{\"version\":1e999999999}]}",
        "{\"compare\":[{\"version\":true}]}",
        "{\"compare\":[",
        "{'compare':[]}",
      })
  void malformedJsonIsRejectedInOneLine(String json) {
    assertThatThrownBy(() -> read(TxnRequest.getDefaultInstance(), json))
        .isInstanceOfSatisfying(
            JsonProcessingException.class,
            refusal ->
                assertThat(JsonReader.problem(refusal))
                    .startsWith("leasehold: the request cannot be read: ")
                    .contains(" at line 1, column ")
                    .doesNotContain("\n"));
  }

  @Test
  void nestingHasALimit() {
    String json = "{\"success\":[{\"request_txn\":".repeat(1000);
    assertThatThrownBy(() -> read(TxnRequest.getDefaultInstance(), json))
        .isInstanceOf(JsonProcessingException.class);
  }
}
