package io.leasehold.server.call;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveRequest;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.core.state.Incarnation;
import io.leasehold.server.fake.RawCall;
import io.leasehold.server.fake.TestCluster;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the header by which a client names the incarnation that it expects. */
final class IncarnationInterceptorTest {
  private static final String HEADER = "leasehold-history";
  private static final String PUT = "/etcdserverpb.KV/Put";

  /** Its cluster ID is 0x4d. */
  @AutoClose private final TestCluster cluster = TestCluster.start("n1");

  private Map<String, String> send(String path, MessageLite request, String expected)
      throws Exception {
    try (RawCall call = RawCall.open(cluster.server("n1").clientPort(), path, HEADER, expected)) {
      call.data(RawCall.message(request.toByteArray()));
      call.halfClose();
      return call.end();
    }
  }

  private Map<String, String> put(String expected) throws Exception {
    return send(
        PUT, PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build(), expected);
  }

  private void bind() {
    cluster.replica("n1").bind(new Incarnation(0xa, List.of(9L, -1L)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"4d-b", "4e-a", "4e-0", "none", "", "4d-", "4d-a-a", "4d-fffffffffffffffff"})
  void aCallForAnotherIncarnationHasNoEffectAndItsRefusalDescribesTheMember(String expected)
      throws Exception {
    bind();
    long revision = cluster.replica("n1").revision();
    assertThat(put(expected))
        .containsEntry("grpc-status", "14")
        .containsEntry(HEADER, "4d-a")
        .containsEntry("leasehold-predecessors", "9,ffffffffffffffff")
        .containsEntry("leasehold-has-leader", "true");
    assertThat(cluster.replica("n1").revision()).isEqualTo(revision);
  }

  @ParameterizedTest
  @ValueSource(strings = {"4d-a", "4d-0", "any"})
  void aCallForThisIncarnationIsServed(String expected) throws Exception {
    bind();
    assertThat(put(expected)).containsEntry("grpc-status", "0");
  }

  @Test
  void aMemberWithoutAnIncarnationIdServesNoClientThatHasOne() throws Exception {
    assertThat(put("4d-a")).containsEntry("grpc-status", "14").containsEntry(HEADER, "4d-0");
    assertThat(put("4d-0")).containsEntry("grpc-status", "0");
  }

  @Test
  void renewalsThatAreReadFromFramesAreCheckedToo() throws Exception {
    bind();
    String path = "/etcdserverpb.Lease/LeaseKeepAlive";
    LeaseKeepAliveRequest renewal = LeaseKeepAliveRequest.newBuilder().setID(1).build();
    assertThat(send(path, renewal, "4d-b")).containsEntry("grpc-status", "14");
    assertThat(send(path, renewal, "4d-a")).containsEntry("grpc-status", "0");
  }
}
