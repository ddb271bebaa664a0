package io.leasehold.server.port;

import static io.leasehold.server.fake.KeyCalls.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.PutResponse;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.server.fake.RawCall;
import io.leasehold.server.fake.TestCluster;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests how a member handles calls buffered in its sockets after a stall. */
final class StaleCallFilterTest {
  private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(2);
  private static final ByteString KEY = bytes("a");

  private final AtomicLong aheadNanos = new AtomicLong();

  @AutoClose
  private final TestCluster cluster =
      TestCluster.startAt(() -> System.nanoTime() + aheadNanos.get(), "n1");

  private RawCall open() throws Exception {
    return RawCall.open(cluster.server("n1").clientPort(), "/etcdserverpb.KV/Put");
  }

  private static void put(RawCall call, String value) throws Exception {
    call.data(
        RawCall.message(
            PutRequest.newBuilder().setKey(KEY).setValue(bytes(value)).build().toByteArray()));
    call.halfClose();
  }

  private RangeResponse read() {
    return cluster.keys("n1").range(RangeRequest.newBuilder().setKey(KEY).build());
  }

  @Test
  void aPutThatItsClientHasGivenUpIsNotWrittenAfterAPause() throws Exception {
    try (RawCall call = open()) {
      call.awaitRead();
      aheadNanos.addAndGet(PAUSE_NANOS);
      put(call, "old");
      // The member has read the put, and not yet what comes after it.
      call.awaitRead();
      call.reset();
      call.answerPings();
      call.awaitRead();
    }
    assertThat(read().getCount()).isZero();
  }

  @Test
  void aPutThatItsClientStillWantsIsWritten() throws Exception {
    try (RawCall call = open()) {
      call.awaitRead();
      aheadNanos.addAndGet(PAUSE_NANOS);
      put(call, "new");
      call.awaitRead();
      assertThat(read().getCount()).isZero();
      call.answerPings();
      assertThat(PutResponse.parseFrom(call.nextMessage()).getHeader().getRevision())
          .isEqualTo(read().getHeader().getRevision());
      assertThat(read().getKvs(0).getValue().toStringUtf8()).isEqualTo("new");
    }
  }

  @Test
  void secondPauseDuringAPingNeedsAnotherPing() throws Exception {
    try (RawCall call = open()) {
      call.awaitRead();
      aheadNanos.addAndGet(PAUSE_NANOS);
      put(call, "old");
      call.awaitRead();
      aheadNanos.addAndGet(PAUSE_NANOS);
      call.answerPings();
      call.awaitRead();
      assertThat(read().getCount()).isZero();
      call.answerPings();
      assertThat(PutResponse.parseFrom(call.nextMessage()).hasHeader()).isTrue();
    }
  }

  @Test
  void requestNeedsNoPingWithoutAPause() throws Exception {
    try (RawCall call = open()) {
      put(call, "new");
      assertThat(PutResponse.parseFrom(call.nextMessage()).hasHeader()).isTrue();
    }
  }
}
