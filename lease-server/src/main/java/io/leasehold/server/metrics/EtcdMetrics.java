package io.leasehold.server.metrics;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.raft.Leadership;
import io.leasehold.raft.net.PeerObserver;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Records disk latency, network traffic and leader changes under etcd's names. Any thread. */
public final class EtcdMetrics {
  private static final Duration[] DISK_BUCKETS = doubling(Duration.ofMillis(1), 14);
  private static final Duration[] PEER_BUCKETS = doubling(Duration.ofNanos(100_000), 16);

  private final MeterRegistry registry;
  private final Timer logWrites;
  private final Timer stateCommits;
  private final Counter leaderChanges;
  private final Counter clientBytesReceived;
  private final Counter clientBytesSent;

  /** Bounded by the members that the cluster has had since this one started. */
  private final Map<Long, PeerObserver> peers = new ConcurrentHashMap<>();

  /** The last term in which a leader was known. */
  @GuardedBy("this")
  private long ledTerm = -1;

  EtcdMetrics(MeterRegistry registry) {
    this.registry = registry;
    this.logWrites =
        Timer.builder("etcd.disk.wal.fsync.duration")
            .description("Time to write and sync a batch of entries to the Raft log.")
            .serviceLevelObjectives(DISK_BUCKETS)
            .register(registry);
    this.stateCommits =
        Timer.builder("etcd.disk.backend.commit.duration")
            .description("Time to commit the changes of a batch of entries to RocksDB.")
            .serviceLevelObjectives(DISK_BUCKETS)
            .register(registry);
    this.leaderChanges =
        Counter.builder("etcd.server.leader.changes.seen")
            .description("Terms in which this member has known a leader.")
            .register(registry);
    this.clientBytesReceived =
        Counter.builder("etcd.network.client.grpc.received.bytes")
            .description("Bytes received from gRPC clients.")
            .register(registry);
    this.clientBytesSent =
        Counter.builder("etcd.network.client.grpc.sent.bytes")
            .description("Bytes sent to gRPC clients.")
            .register(registry);
  }

  /** Returns etcd's buckets, so that quantiles compare across a migration. */
  private static Duration[] doubling(Duration first, int count) {
    return IntStream.range(0, count)
        .mapToObj(step -> first.multipliedBy(1L << step))
        .toArray(Duration[]::new);
  }

  void logWritten(long nanos) {
    logWrites.record(nanos, TimeUnit.NANOSECONDS);
  }

  void stateCommitted(long nanos) {
    stateCommits.record(nanos, TimeUnit.NANOSECONDS);
  }

  public void receivedFromClient(int bytes) {
    clientBytesReceived.increment(bytes);
  }

  public void sentToClient(int bytes) {
    clientBytesSent.increment(bytes);
  }

  public synchronized void leadershipChanged(Leadership leadership) {
    if (leadership.leader() != null && leadership.term() > ledTerm) {
      ledTerm = leadership.term();
      leaderChanges.increment();
    }
  }

  PeerObserver peer(long memberId) {
    PeerObserver known = peers.get(memberId);
    return known != null ? known : peers.computeIfAbsent(memberId, this::newPeer);
  }

  private PeerObserver newPeer(long memberId) {
    String id = Long.toHexString(memberId);
    return new Peer(
        counter("sent.bytes", "To", id, "Bytes of Raft messages sent to a member."),
        counter("received.bytes", "From", id, "Bytes of Raft messages received from a member."),
        counter("sent.failures", "To", id, "Unanswered messages and failed attempts to connect."),
        Timer.builder("etcd.network.peer.round.trip.time")
            .tag("To", id)
            .description("Time until a member answers a message without log entries.")
            .serviceLevelObjectives(PEER_BUCKETS)
            .register(registry));
  }

  private Counter counter(String name, String tag, String id, String help) {
    return Counter.builder("etcd.network.peer." + name)
        .tag(tag, id)
        .description(help)
        .register(registry);
  }

  private record Peer(Counter bytesSent, Counter bytesReceived, Counter failures, Timer roundTrips)
      implements PeerObserver {
    @Override
    public void sent(int bytes) {
      bytesSent.increment(bytes);
    }

    @Override
    public void received(int bytes) {
      bytesReceived.increment(bytes);
    }

    @Override
    public void failed() {
      failures.increment();
    }

    @Override
    public void answered(long nanos) {
      roundTrips.record(nanos, TimeUnit.NANOSECONDS);
    }
  }
}
