package io.leasehold.jepsen.life;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.HashRequest;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.LeaseGrantRequest;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveRequest;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.MemberListRequest;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.StatusRequest;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.api.v1.LeadershipGrpc;
import io.leasehold.api.v1.MembersGrpc;
import io.leasehold.api.v1.OverviewRequest;
import io.leasehold.api.v1.OverviewResponse;
import io.leasehold.api.v1.TransferLeadershipRequest;
import io.leasehold.api.v1.VersionRequest;
import io.leasehold.api.v1.VersionResponse;
import io.leasehold.harness.HarnessException;
import io.leasehold.jepsen.client.Connections;
import io.leasehold.jepsen.client.RunClock;
import io.leasehold.jepsen.history.Entry.MemberState;
import io.leasehold.jepsen.history.RecordedKeyRange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Asks single members what the operator needs to know. Its requests are not recorded. Blocking
 * calls throw {@link StatusRuntimeException}. Thread-safe.
 */
final class Probe implements AutoCloseable {
  /** The key that the operator writes. */
  static final String KEY = RecordedKeyRange.UNRECORDED.key() + "probe";

  private static final long CALL_MILLIS_MAX = 2000;
  private static final long TTL_SECONDS = 20;

  private final Connections connections;

  Probe(List<Machine> machines) {
    connections =
        new Connections(
            machines.stream().collect(Collectors.toMap(Machine::name, Machine::client)));
  }

  private <Q, A> Future<A> send(Machine to, MethodDescriptor<Q, A> method, Q request) {
    CallOptions options =
        CallOptions.DEFAULT.withDeadlineAfter(CALL_MILLIS_MAX, TimeUnit.MILLISECONDS);
    return ClientCalls.futureUnaryCall(connections.to(to.name()).newCall(method, options), request);
  }

  private <Q, A> A ask(Machine to, MethodDescriptor<Q, A> method, Q request) {
    try {
      return send(to, method, request).get();
    } catch (ExecutionException e) {
      throw Status.fromThrowable(e).asRuntimeException();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Status.CANCELLED.asRuntimeException();
    }
  }

  /** Sends a write of {@link #KEY}. */
  Future<?> write(Member to, String value) {
    PutRequest put = PutRequest.newBuilder().setKey(bytes(KEY)).setValue(bytes(value)).build();
    return send(to.machine, KVGrpc.getPutMethod(), put);
  }

  /** Grants a lease that outlasts a step, and returns its ID. */
  long grant(Member to) {
    return ask(
            to.machine,
            LeaseGrpc.getLeaseGrantMethod(),
            LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build())
        .getID();
  }

  boolean renews(Member to, long leaseId) {
    return ask(
                to.machine,
                LeaseGrpc.getLeaseKeepAliveMethod(),
                LeaseKeepAliveRequest.newBuilder().setID(leaseId).build())
            .getTTL()
        > 0;
  }

  /** Sends a linearizable read. */
  Future<?> read(Member to) {
    return send(
        to.machine, KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(bytes(KEY)).build());
  }

  /** Waits for a write or read, and returns whether it was answered. */
  static boolean succeeds(Future<?> call) {
    try {
      call.get();
      return true;
    } catch (ExecutionException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new HarnessException("interrupted", e);
    }
  }

  /** Returns the keys with a prefix, by a linearizable read. */
  List<String> keys(Member to, String prefix) {
    RangeRequest range =
        RangeRequest.newBuilder()
            .setKey(bytes(prefix))
            .setRangeEnd(bytes(RecordedKeyRange.prefix(prefix).end()))
            .setKeysOnly(true)
            .build();
    return ask(to.machine, KVGrpc.getRangeMethod(), range).getKvsList().stream()
        .map(found -> found.getKey().toStringUtf8())
        .toList();
  }

  StatusResponse status(Machine to) {
    return ask(to, MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
  }

  /** Returns a member's status, with its hash if it applied nothing meanwhile. */
  MemberState state(Machine to, String label, RunClock clock) {
    long applied = status(to).getRaftAppliedIndex();
    int hash = ask(to, MaintenanceGrpc.getHashMethod(), HashRequest.getDefaultInstance()).getHash();
    StatusResponse status = status(to);
    return new MemberState(
        label,
        clock.nowNanos(),
        status.getRaftTerm(),
        leads(status),
        status.getRaftAppliedIndex(),
        status.getHeader().getRevision(),
        -1,
        applied == status.getRaftAppliedIndex() ? Integer.toHexString(hash) : "");
  }

  static boolean leads(StatusResponse status) {
    return status.getLeader() != 0 && status.getLeader() == status.getHeader().getMemberId();
  }

  /** Returns for each member's peer URL whether it votes, as of a linearizable read. */
  Map<String, Boolean> memberList(Member to) {
    Map<String, Boolean> votes = new HashMap<>();
    ask(
            to.machine,
            ClusterGrpc.getMemberListMethod(),
            MemberListRequest.newBuilder().setLinearizable(true).build())
        .getMembersList()
        .forEach(member -> votes.put(member.getPeerURLs(0), !member.getIsLearner()));
    return votes;
  }

  /** Returns the names of those whose majority this member would take as proof that it leads. */
  Set<String> voters(Member to) {
    return ask(to.machine, InsightGrpc.getOverviewMethod(), OverviewRequest.getDefaultInstance())
        .getMembersList()
        .stream()
        .filter(member -> !member.getIsLearner())
        .map(OverviewResponse.Member::getName)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  boolean hasNewestClusterVersion(Member to) {
    VersionResponse version =
        ask(to.machine, MembersGrpc.getVersionMethod(), VersionRequest.getDefaultInstance());
    return version.getClusterVersion() == version.getNewestClusterVersion();
  }

  /** Asks a leader to transfer its leadership. */
  Future<?> transfer(Member leader, long term, Member to) {
    return send(
        leader.machine,
        LeadershipGrpc.getTransferMethod(),
        TransferLeadershipRequest.newBuilder().setTo(to.name).setTerm(term).build());
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  @Override
  public void close() {
    connections.close();
  }
}
