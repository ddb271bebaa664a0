package io.leasehold.raft.jraft.rpc;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.google.protobuf.Message;
import io.grpc.ClientInterceptor;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.member.PeerIdentity;
import io.leasehold.raft.net.PeerChannel;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Holds two links to another member, so that heartbeats and votes do not wait behind entries and
 * snapshots. Any thread.
 */
final class PeerLinks {
  /** The number of probes per silence timeout. */
  private static final int PROBES_PER_SILENCE = 4;

  private final PeerLinkContext transport;
  private final PeerLink bulk;
  private final PeerLink urgent;
  private final AtomicBoolean isProbing = new AtomicBoolean();

  /** When the last probe was sent. Timer thread. */
  private long probedNanos;

  /**
   * @param connected runs when either link connects
   */
  PeerLinks(PeerAddress peer, PeerLinkContext transport, Runnable connected) {
    this.transport = transport;
    this.probedNanos = transport.clock().nanoTime();
    ClientInterceptor identity = PeerIdentity.addressedTo(peer, transport.identity());
    this.urgent =
        new PeerLink(
            peer,
            transport,
            address -> PeerChannel.open(address, identity, transport.tls()),
            connected,
            null);
    this.bulk =
        new PeerLink(
            peer,
            transport,
            address -> PeerChannel.open(address, identity, transport.tls(), transport.loops()),
            connected,
            urgent);
  }

  /** Returns whether calls can be made now; if not, starts connecting. */
  boolean isConnected() {
    // Checked first, so that it gets opened. Calls may start once the urgent link is connected: a
    // call on an unconnected bulk link fails and is retried.
    boolean unused = bulk.isConnected();
    return urgent.isConnected();
  }

  /** Waits for the connections, as {@link PeerLink#awaitConnected}. */
  boolean awaitConnected(long timeoutMillis) throws InterruptedException {
    // Opened first, so that the two are waited for at the same time.
    boolean isBulkConnected = bulk.isConnected();
    return urgent.awaitConnected(timeoutMillis)
        && (isBulkConnected || bulk.awaitConnected(timeoutMillis));
  }

  void call(Message request, boolean transfer, InvokeCallback callback, long timeoutMillis)
      throws RemotingException {
    (mayBeLong(request) ? bulk : urgent).call(request, transfer, callback, timeoutMillis);
  }

  /** Sends a one-way message after the entries already sent, if connected. */
  void sendOneWay(Message request) {
    bulk.sendOneWay(request);
  }

  /**
   * Returns the disk space status that the peer last reported; updated at least with each
   * heartbeat.
   */
  Replicators.Space space() {
    if (urgent.lacksSpace()) {
      return Replicators.Space.LACKING;
    }
    return urgent.isConnected() ? Replicators.Space.ENOUGH : Replicators.Space.UNKNOWN;
  }

  /** As {@link PeerLink#disk}; updated with each heartbeat. */
  @Nullable DiskReport disk() {
    return urgent.disk();
  }

  /** Returns whether the peer has answered lately. An overloaded link may lose its heartbeats. */
  boolean isAnswering() {
    return urgent.disk() != null
        || (bulk.disk() != null && bulk.hasReceivedWithin(transport.silenceNanos()));
  }

  /** As {@link PeerLink#arrivalReports}. */
  long arrivalReports() {
    return bulk.arrivalReports();
  }

  /** Returns the highest cluster version that the peer understands; 0 while it is not connected. */
  int version() {
    return urgent.isConnected() ? urgent.peerVersion() : ClusterVersion.NONE;
  }

  private static boolean mayBeLong(Message request) {
    return isEntries(request)
        || request instanceof InstallSnapshotRequest
        || request instanceof GetFileRequest;
  }

  /**
   * Distinguishes entries and probes, which share one sequence, from heartbeats and other messages.
   */
  static boolean isEntries(Message request) {
    return request instanceof AppendEntriesRequest append
        && (append.getEntriesCount() > 0 || append.hasData());
  }

  /** Checks both links, as {@link PeerLink#maintain}. */
  boolean maintain() {
    long intervalNanos = transport.silenceNanos() / PROBES_PER_SILENCE;
    long now = transport.clock().nanoTime();
    if (bulk.isQuietFor(intervalNanos) && now - probedNanos >= intervalNanos) {
      probe(now);
    }
    boolean isBulkIdle = bulk.maintain();
    return urgent.maintain() && isBulkIdle;
  }

  /**
   * Pings the peer on the urgent link. A call on the bulk link may last as long as a snapshot
   * transfer, and a member that is only fetching a snapshot sends no heartbeats.
   */
  private void probe(long now) {
    if (!urgent.isConnected() || !isProbing.compareAndSet(false, true)) {
      return;
    }
    probedNanos = now;
    PingRequest ping = PingRequest.newBuilder().setSendTimestamp(now).build();
    try {
      urgent.call(ping, false, new ProbeAnswer(), transport.silenceNanos() / 1_000_000);
    } catch (RemotingException e) {
      isProbing.set(false); // the link just broke; the next check reopens it
    }
  }

  /** Only the arrival of a response matters, and the link records that. */
  private final class ProbeAnswer implements InvokeCallback {
    @Override
    public void complete(@Nullable Object result, @Nullable Throwable error) {
      isProbing.set(false);
    }

    @Override
    public Executor executor() {
      return Runnable::run;
    }
  }

  void close() {
    bulk.close();
    urgent.close();
  }

  @Override
  public String toString() {
    return bulk.toString();
  }
}
