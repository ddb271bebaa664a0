package io.leasehold.launch.rpc;

import io.grpc.MethodDescriptor;
import io.leasehold.api.etcdserverpb.LeaseGrantRequest;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveRequest;
import io.leasehold.api.etcdserverpb.LeaseRevokeRequest;
import io.leasehold.api.etcdserverpb.LeaseRevokeResponse;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.StatusRequest;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.cli.wire.FailoverClient;
import io.leasehold.cli.wire.HttpPage;
import io.leasehold.cli.wire.WireException;
import io.leasehold.launch.LaunchException;
import java.time.Duration;
import java.util.Optional;

/**
 * Sends requests to one member of a local cluster. Calls block until the response, and throw {@link
 * WireException} if they fail. Any thread.
 *
 * @param pid 0 if the member is not running
 * @param isFrozen whether a signal has stopped it, so that it cannot respond
 */
record MemberClient(
    FailoverClient client, String name, int clientPort, long pid, boolean isFrozen) {
  /** Members on a busy machine respond slowly, and all are queried concurrently. */
  private static final Duration STATUS_MAX = Duration.ofSeconds(5);

  String endpoint() {
    return "127.0.0.1:" + clientPort;
  }

  String peerAddress() {
    return "127.0.0.1:" + (clientPort + 1);
  }

  String url(String address) {
    return (client.settings().tls() == null ? "http://" : "https://") + address;
  }

  boolean isRunning() {
    return pid != 0 && ProcessHandle.of(pid).map(ProcessHandle::isAlive).orElse(false);
  }

  <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
    return call(method, request, client.settings().commandTimeout());
  }

  <Q, A> A call(MethodDescriptor<Q, A> method, Q request, Duration timeout) {
    try {
      return client.callAt(endpoint(), method, request, timeout);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LaunchException("interrupted");
    }
  }

  /** Fetches a page from the metrics port. */
  HttpPage page(String path, Duration timeout) {
    return HttpPage.get(
        url("127.0.0.1:" + (clientPort + 2)) + path, timeout, client.settings().tls());
  }

  /** Returns the member's status; empty if it does not respond. */
  Optional<StatusResponse> status() {
    try {
      return Optional.of(
          call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), STATUS_MAX));
    } catch (WireException e) {
      return Optional.empty();
    }
  }

  /** Grants a lease and returns its ID. */
  long grant(long ttlSeconds) {
    var request = LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build();
    return call(LeaseGrpc.getLeaseGrantMethod(), request).getID();
  }

  /** Renews a lease and returns its TTL; 0 if there is no such lease. */
  long renew(long leaseId) {
    var request = LeaseKeepAliveRequest.newBuilder().setID(leaseId).build();
    return call(LeaseGrpc.getLeaseKeepAliveMethod(), request).getTTL();
  }

  /** Returns the seconds that a lease has left; -1 if there is no such lease. */
  long remainingSeconds(long leaseId) {
    var request = LeaseTimeToLiveRequest.newBuilder().setID(leaseId).build();
    return call(LeaseGrpc.getLeaseTimeToLiveMethod(), request).getTTL();
  }

  LeaseRevokeResponse revoke(long leaseId) {
    var request = LeaseRevokeRequest.newBuilder().setID(leaseId).build();
    return call(LeaseGrpc.getLeaseRevokeMethod(), request);
  }
}
