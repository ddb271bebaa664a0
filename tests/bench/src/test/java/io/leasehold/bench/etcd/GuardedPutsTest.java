package io.leasehold.bench.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.Compare;
import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.etcdserverpb.ResponseOp;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.api.etcdserverpb.TxnResponse;
import io.leasehold.api.mvccpb.KeyValue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("tools")
final class GuardedPutsTest {
  private static final ByteString VALUE = ByteString.copyFromUtf8("value");

  private final GuardedPuts puts = new GuardedPuts(ByteString.copyFromUtf8("p/"), 2, VALUE);

  @Test
  void aKeyIsWrittenIfItHasTheRevisionOfItsLastWrite() throws Exception {
    TxnRequest first = TxnRequest.parseFrom(puts.request(1));
    Compare guard = first.getCompare(0);
    assertThat(guard.getKey().toStringUtf8()).isEqualTo("p/1");
    assertThat(guard.getTarget()).isEqualTo(Compare.CompareTarget.MOD);
    assertThat(guard.getResult()).isEqualTo(Compare.CompareResult.EQUAL);
    assertThat(guard.getModRevision()).isZero();
    assertThat(first.getSuccess(0).getRequestPut().getKey()).isEqualTo(guard.getKey());
    assertThat(first.getSuccess(0).getRequestPut().getValue()).isEqualTo(VALUE);
    TxnResponse written =
        TxnResponse.newBuilder()
            .setSucceeded(true)
            .setHeader(ResponseHeader.newBuilder().setRevision(7))
            .build();
    assertThat(puts.isWritten(1, written.toByteArray())).isTrue();
    assertThat(guardedRevision(1)).isEqualTo(7);
    assertThat(guardedRevision(0)).isZero();
  }

  @Test
  void rejectedWriteUpdatesTheGuardRevision() throws Exception {
    assertThat(puts.isWritten(0, refused(KeyValue.newBuilder().setModRevision(5)))).isFalse();
    assertThat(guardedRevision(0)).isEqualTo(5);
    assertThat(puts.isWritten(0, refused())).isFalse();
    assertThat(guardedRevision(0)).isZero();
  }

  private long guardedRevision(int number) throws Exception {
    return TxnRequest.parseFrom(puts.request(number)).getCompare(0).getModRevision();
  }

  private static byte[] refused(KeyValue.Builder... found) {
    RangeResponse.Builder range = RangeResponse.newBuilder();
    for (KeyValue.Builder keyValue : found) {
      range.addKvs(keyValue);
    }
    return TxnResponse.newBuilder()
        .addResponses(ResponseOp.newBuilder().setResponseRange(range))
        .build()
        .toByteArray();
  }
}
