package io.leasehold.jepsen.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.PutResponse;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.mvccpb.KeyValue;
import io.leasehold.api.v3lockpb.LockGrpc;
import io.leasehold.api.v3lockpb.LockRequest;
import io.leasehold.api.v3lockpb.LockResponse;
import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Op.Result;
import io.leasehold.jepsen.trace.Request;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class ClientTest {
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final Duration SHORT = Duration.ofMillis(300);
  private static final Request PUT = new Request.Put("k", "v", 0, false);

  private final AtomicInteger puts = new AtomicInteger();
  private volatile boolean answersReads = true;
  private final FakeEtcdMember member = new FakeEtcdMember(new Keys(), new Locks());
  private final Client client =
      new Client(
          member.connections(),
          MemberChoice.pinned("n1"),
          LONG,
          new ProcessNumbers(),
          new RunClock());

  @AfterEach
  void stop() {
    member.close();
  }

  private final class Keys extends KVGrpc.KVImplBase {
    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> observer) {
      puts.incrementAndGet();
      String key = request.getKey().toStringUtf8();
      if (key.equals("refused")) {
        observer.onError(
            Status.NOT_FOUND
                .withDescription("etcdserver: requested lease not found")
                .asRuntimeException());
      } else if (key.equals("unavailable")) {
        observer.onError(Status.UNAVAILABLE.asRuntimeException());
      } else if (!key.equals("silence")) {
        observer.onNext(
            PutResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(7).setRaftTerm(3))
                .build());
        observer.onCompleted();
      }
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> observer) {
      if (answersReads) {
        observer.onNext(
            RangeResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(9))
                .addKvs(KeyValue.newBuilder().setKey(request.getKey()).setCreateRevision(5))
                .build());
        observer.onCompleted();
      } else {
        observer.onError(
            Status.INVALID_ARGUMENT.withDescription("etcdserver: no").asRuntimeException());
      }
    }
  }

  private static final class Locks extends LockGrpc.LockImplBase {
    @Override
    public void lock(LockRequest request, StreamObserver<LockResponse> observer) {
      observer.onNext(
          LockResponse.newBuilder()
              .setHeader(ResponseHeader.newBuilder().setRevision(6))
              .setKey(ByteString.copyFromUtf8("lock/1"))
              .build());
      observer.onCompleted();
    }
  }

  private static Request put(String key) {
    return new Request.Put(key, "v", 0, false);
  }

  @Test
  void anAnswerIsOkWithItsHeader() {
    Op op = client.call(PUT);

    assertThat(op.result()).isEqualTo(Result.OK);
    assertThat(op.answer()).isEqualTo(new Answer.Written(null));
    assertThat(op.revision()).isEqualTo(7);
    assertThat(op.term()).isEqualTo(3);
    assertThat(op.node()).isEqualTo("n1");
    assertThat(op.returnedNanos()).isGreaterThan(op.invokedNanos());
  }

  @Test
  void rejectionIsAFailureAndKeepsTheProcessId() {
    long process = client.process();

    Op op = client.call(put("refused"));

    assertThat(op.result()).isEqualTo(Result.FAIL);
    assertThat(op.isLeaseNotFound()).isTrue();
    assertThat(client.process()).isEqualTo(process);
  }

  @Test
  void unavailableAfterSendingIsUnknownAndNotRetried() {
    long process = client.process();

    Op op = client.call(put("unavailable"));

    assertThat(op.result()).isEqualTo(Result.INFO);
    assertThat(puts).hasValue(1);
    assertThat(op.process()).isEqualTo(process);
    assertThat(client.process()).isNotEqualTo(process);
  }

  @Test
  void timeoutLeavesTheOutcomeUnknown() {
    assertThat(client.call(PUT).isOk()).isTrue();

    assertThat(client.call(put("silence"), SHORT).result()).isEqualTo(Result.INFO);
  }

  @Test
  void aRequestToAClosedPortFails() throws InterruptedException {
    member.end();

    Op op = client.call(PUT);

    assertThat(op.result()).isEqualTo(Result.FAIL);
    assertThat(op.error()).startsWith("UNAVAILABLE");
  }

  @Test
  void aLockIsHeldWithItsToken() {
    Op op = client.call(new Request.Acquire("lock", 1));

    assertThat(op.answer()).isEqualTo(new Answer.Acquired("lock/1", 5, 9));
  }

  @Test
  void aLockWhoseTokenCannotBeReadMayBeHeld() {
    answersReads = false;
    Op op = client.call(new Request.Acquire("lock", 1));

    assertThat(op.result()).isEqualTo(Result.INFO);
  }
}
