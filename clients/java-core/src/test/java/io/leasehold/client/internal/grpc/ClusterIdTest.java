package io.leasehold.client.internal.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.PutResponse;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.etcdserverpb.StatusRequest;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.client.Bytes;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseholdException;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.RefusedException;
import io.leasehold.client.UnavailableException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a client of servers that have no incarnation ID, so that only their cluster IDs differ. */
@Timeout(60)
final class ClusterIdTest {
  private static final Bytes KEY = Bytes.of("k");

  @AutoClose private final Etcd first = new Etcd(1);
  @AutoClose private final Etcd second = new Etcd(2);

  ClusterIdTest() throws IOException {}

  /** Reports its cluster ID as the revision of each response. */
  private static final class Etcd implements AutoCloseable {
    final AtomicInteger puts = new AtomicInteger();
    final Server server;
    volatile long clusterId;
    volatile boolean isDown;

    Etcd(long clusterId) throws IOException {
      this.clusterId = clusterId;
      server =
          NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
              .addService(
                  new KVGrpc.KVImplBase() {
                    @Override
                    public void range(RangeRequest request, StreamObserver<RangeResponse> out) {
                      answer(out, RangeResponse.newBuilder().setHeader(header()).build());
                    }

                    @Override
                    public void put(PutRequest request, StreamObserver<PutResponse> out) {
                      puts.incrementAndGet();
                      answer(out, PutResponse.newBuilder().setHeader(header()).build());
                    }
                  })
              .addService(
                  new MaintenanceGrpc.MaintenanceImplBase() {
                    @Override
                    public void status(StatusRequest request, StreamObserver<StatusResponse> out) {
                      answer(
                          out,
                          StatusResponse.newBuilder().setHeader(header()).setLeader(1).build());
                    }
                  })
              .build()
              .start();
    }

    ResponseHeader header() {
      return ResponseHeader.newBuilder().setClusterId(clusterId).setRevision(clusterId).build();
    }

    <A> void answer(StreamObserver<A> out, A response) {
      if (isDown) {
        out.onError(Status.UNAVAILABLE.asException());
      } else {
        out.onNext(response);
        out.onCompleted();
      }
    }

    String endpoint() {
      return "127.0.0.1:" + server.getPort();
    }

    @Override
    public void close() {
      server.shutdownNow();
    }
  }

  private LeaseClient client(Duration timeout) {
    return LeaseClient.builder(first.endpoint(), second.endpoint()).requestTimeout(timeout).build();
  }

  private static long answeringCluster(LeaseClient client) {
    return client.keys().read(Read.of(KeyRange.of(KEY))).revision();
  }

  @Test
  void aNewClientWritesToNeitherOfTwoClustersUntilOneIsGone() {
    try (LeaseClient client = client(Duration.ofSeconds(20))) {
      assertThatThrownBy(() -> client.keys().put(KEY, KEY))
          .isInstanceOf(RefusedException.class)
          .hasMessageContaining("cluster 2 at " + second.endpoint());
      assertThat(first.puts.get() + second.puts.get()).isZero();
      second.isDown = true;
      assertThat(answeringCluster(client)).isEqualTo(1);
    }
  }

  @Test
  void clientIgnoresAForeignClusterUntilAllEndpointsBelongToIt() {
    second.isDown = true;
    try (LeaseClient client = client(Duration.ofSeconds(2))) {
      Awaitility.await().ignoreExceptions().until(() -> answeringCluster(client) == 1);
      first.isDown = true;
      second.isDown = false;
      assertThatThrownBy(() -> answeringCluster(client))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining("belongs to cluster 2");
      assertThatThrownBy(() -> client.keys().put(KEY, KEY)).isInstanceOf(LeaseholdException.class);
      assertThat(second.puts).hasValue(0);
      first.clusterId = 2;
      first.isDown = false;
      Awaitility.await().ignoreExceptions().until(() -> answeringCluster(client) == 2);
    }
  }
}
