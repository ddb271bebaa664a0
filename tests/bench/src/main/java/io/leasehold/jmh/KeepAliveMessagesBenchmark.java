package io.leasehold.jmh;

import com.google.protobuf.InvalidProtocolBufferException;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveRequest;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveResponse;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import org.openjdk.jmh.annotations.Benchmark;

/** Measures the serialization cost of keepalive messages. */
public class KeepAliveMessagesBenchmark extends NanosecondBenchmark {
  private static final long LEASE_ID = 0x326975934c41a2b5L;

  private final byte[] request =
      LeaseKeepAliveRequest.newBuilder().setID(LEASE_ID).build().toByteArray();
  private final ResponseHeader header =
      ResponseHeader.newBuilder()
          .setClusterId(0xcdf818194e3a8c32L)
          .setMemberId(0x8e9e05c52164694dL)
          .setRevision(1_000_000)
          .setRaftTerm(3)
          .build();

  @Benchmark
  public long parseRequest() throws InvalidProtocolBufferException {
    return LeaseKeepAliveRequest.parseFrom(request).getID();
  }

  @Benchmark
  public byte[] encodeAnswer() {
    return LeaseKeepAliveResponse.newBuilder()
        .setHeader(header)
        .setID(LEASE_ID)
        .setTTL(30)
        .build()
        .toByteArray();
  }
}
