package io.leasehold.server.port;

import static io.leasehold.server.fake.KeyCalls.putRequest;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.PutResponse;
import io.leasehold.raft.memory.MemoryPlan;
import io.leasehold.server.fake.RawCall;
import io.leasehold.server.fake.TestCluster;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that large requests stay within their memory budget. */
final class LargeRequestLimiterTest {
  private static final int FRAME_BYTES = 16 * 1024;

  private final Deque<RawCall> calls = new ArrayDeque<>();
  private byte[] put;
  private TestCluster cluster;

  @BeforeEach
  void start() throws Exception {
    cluster = TestCluster.start("n1");
    put =
        RawCall.message(
            putRequest("a")
                .setValue(ByteString.copyFrom(new byte[1_500_000]))
                .build()
                .toByteArray());
  }

  @AfterEach
  void stop() throws Exception {
    for (RawCall call : calls) {
      call.close();
    }
    cluster.close();
  }

  /** Calls and sends the beginning of a long request. */
  private RawCall begin() throws Exception {
    RawCall call = RawCall.open(cluster.server("n1").clientPort(), "/etcdserverpb.KV/Put");
    calls.add(call);
    call.data(Arrays.copyOf(put, FRAME_BYTES));
    call.awaitRead();
    return call;
  }

  @Test
  void requestThatDoesNotFitIsRefusedBeforeItIsRead() throws Exception {
    long fitting = MemoryPlan.CURRENT.incomingBytes() / (put.length - 5);
    for (int i = 0; i < fitting; i++) {
      begin();
    }
    assertThat(begin().end())
        .containsEntry("grpc-status", "2")
        .containsEntry("grpc-message", "etcdserver: too many requests");
    // Renewals, reads and short writes go on.
    cluster.keys("n1").put(putRequest("b").build());
    // A cancelled call releases its memory.
    RawCall first = calls.remove();
    first.reset();
    first.awaitRead();
    first.close();
    RawCall next = begin();
    for (int at = FRAME_BYTES; at < put.length; at += FRAME_BYTES) {
      next.data(Arrays.copyOfRange(put, at, Math.min(at + FRAME_BYTES, put.length)));
    }
    next.halfClose();
    assertThat(PutResponse.parseFrom(next.nextMessage()).hasHeader()).isTrue();
  }
}
