package io.leasehold.client.internal.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.PutResponse;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.api.etcdserverpb.TxnResponse;
import io.leasehold.client.Bytes;
import io.leasehold.client.Condition;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Operation.Put;
import io.leasehold.client.OutcomeUnknownException;
import io.leasehold.client.RefusedException;
import io.leasehold.client.Txn;
import io.leasehold.client.UnavailableException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests how error statuses are reported to the caller, using a member that receives every request.
 */
@Timeout(60)
final class RefusalTest {
  private static final Bytes KEY = Bytes.of("k");

  /** What requests are answered with, one after the other; then all of them succeed. */
  private final Queue<Status> statuses = new ConcurrentLinkedQueue<>();

  private final AtomicInteger asked = new AtomicInteger();
  private Server server;
  private LeaseClient client;

  private final class Keys extends KVGrpc.KVImplBase {
    private <A> void answer(StreamObserver<A> observer, A success) {
      asked.incrementAndGet();
      Status status = statuses.poll();
      if (status != null) {
        observer.onError(status.asRuntimeException());
        return;
      }
      observer.onNext(success);
      observer.onCompleted();
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> observer) {
      answer(observer, PutResponse.getDefaultInstance());
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> observer) {
      answer(observer, TxnResponse.getDefaultInstance());
    }
  }

  @BeforeEach
  void start() throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Keys())
            .build()
            .start();
    client = LeaseClient.connect("127.0.0.1:" + server.getPort());
  }

  @AfterEach
  void stop() {
    client.close();
    server.shutdownNow();
  }

  private void put() {
    long unused = client.keys().put(KEY, KEY, 0);
  }

  @Test
  void anErrorNotFromAMemberIsNotARejection() {
    List<Status> ends =
        List.of(
            Status.RESOURCE_EXHAUSTED.withDescription(
                "Bandwidth exhausted HTTP/2 error code: ENHANCE_YOUR_CALM Received Goaway"),
            Status.RESOURCE_EXHAUSTED.withDescription(
                "grpc: trying to send message larger than max"),
            Status.UNKNOWN.withDescription("Application error processing RPC"),
            Status.PERMISSION_DENIED.withDescription("HTTP status code 403"),
            Status.UNAVAILABLE.withDescription("etcdserver: request timed out"),
            Status.INTERNAL.withDescription("leasehold: internal error, see the member's log"));
    for (Status end : ends) {
      statuses.add(end);
      assertThatThrownBy(this::put)
          .as(end.toString())
          .isInstanceOf(OutcomeUnknownException.class)
          .hasMessageContaining("127.0.0.1:" + server.getPort())
          .hasMessageContaining(end.getDescription());
    }
    assertThat(asked).as("none is made twice").hasValue(ends.size());
  }

  @Test
  void aRequestExplicitlyRejectedByAMemberHadNoEffect() {
    List<Status> refusals =
        List.of(
            Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: mvcc: database space exceeded"),
            Status.INVALID_ARGUMENT.withDescription("etcdserver: request is too large"),
            Status.RESOURCE_EXHAUSTED.withDescription(
                "grpc: received message larger than max (3 vs. 2)"),
            Status.UNIMPLEMENTED.withDescription("unknown service etcdserverpb.KV"));
    for (Status refusal : refusals) {
      statuses.add(refusal);
      assertThatThrownBy(this::put)
          .isInstanceOf(RefusedException.class)
          .hasMessage(refusal.getDescription());
    }
  }

  @Test
  void aTemporarilyRejectedRequestIsRetried() {
    statuses.add(Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: too many requests"));
    statuses.add(Status.UNAVAILABLE.withDescription("there is no connection available"));
    put();
    assertThat(asked).hasValue(3);
  }

  /** The first attempt may have written what the second one found no room for. */
  @Test
  void rejectedRetryLeavesTheEarlierAttemptUnknown() {
    Txn repeatable = Txn.when(Condition.missing(KEY)).then(new Put(KEY, KEY, 0)).repeatable();
    statuses.add(Status.UNAVAILABLE.withDescription("lost"));
    statuses.add(
        Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: mvcc: database space exceeded"));
    assertThatThrownBy(() -> client.keys().commit(repeatable))
        .isInstanceOf(OutcomeUnknownException.class);
  }

  private static void assertNamed(String endpoint, String reason) {
    try (LeaseClient lost =
        LeaseClient.builder(endpoint).requestTimeout(Duration.ofSeconds(1)).build()) {
      assertThatThrownBy(() -> lost.keys().put(KEY, KEY, 0))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining(endpoint + ": " + reason);
    }
  }

  @Test
  void anUnreachableMemberIsNamedWithTheReasonAndNothingIsLogged() {
    Queue<String> logged = new ConcurrentLinkedQueue<>();
    Handler handler =
        new Handler() {
          @Override
          public void publish(LogRecord line) {
            logged.add(line.getLoggerName() + " " + line.getMessage());
          }

          @Override
          public void flush() {}

          @Override
          public void close() {}
        };
    Logger transport = Logger.getLogger("io.grpc");
    transport.addHandler(handler);
    try {
      assertNamed("127.0.0.1:1", "Connection refused");
      assertNamed("no-such-member.invalid:2379", "the name has no address");
    } finally {
      transport.removeHandler(handler);
    }
    assertThat(logged).isEmpty();
  }
}
