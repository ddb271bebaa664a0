package io.leasehold.jepsen.life;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveRequest;
import io.leasehold.api.etcdserverpb.MemberListRequest;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.api.v1.LeadershipGrpc;
import io.leasehold.api.v1.MembersGrpc;
import io.leasehold.api.v1.OverviewRequest;
import io.leasehold.api.v1.OverviewResponse;
import io.leasehold.api.v1.TransferLeadershipRequest;
import io.leasehold.api.v1.VersionRequest;
import io.leasehold.api.v1.VersionResponse;
import io.leasehold.harness.Conditions;
import io.leasehold.jepsen.trace.RecordedKeyRange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

/**
 * Asks single members what the operator needs to know. Its requests are not recorded. Blocking
 * calls throw {@link StatusRuntimeException}. Thread-safe.
 */
final class Probe {
  /** The key that the operator writes. */
  static final String KEY = RecordedKeyRange.UNRECORDED.key() + "probe";

  private Probe() {}

  /** Sends a write of {@link #KEY}. */
  static Future<?> write(Member to, String value) {
    PutRequest put = PutRequest.newBuilder().setKey(bytes(KEY)).setValue(bytes(value)).build();
    return to.send(KVGrpc.getPutMethod(), put);
  }

  /** Sends a renewal, which fails if the lease has ended. */
  static Future<?> renew(Member to, long leaseId) {
    var request = LeaseKeepAliveRequest.newBuilder().setID(leaseId).build();
    return Futures.lazyTransform(
        to.send(LeaseGrpc.getLeaseKeepAliveMethod(), request),
        answer -> Optional.of(answer).filter(it -> it.getTTL() > 0).orElseThrow());
  }

  /** Sends a request that needs neither a disk nor a peer. */
  static Future<?> ping(Member to) {
    return to.send(MembersGrpc.getVersionMethod(), VersionRequest.getDefaultInstance());
  }

  /** Sends a linearizable read. */
  static Future<?> read(Member to) {
    return to.send(KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(bytes(KEY)).build());
  }

  /** Waits for a write or read, and returns whether it was answered. */
  static boolean succeeds(Future<?> call) {
    return Conditions.answerOf(call).isPresent();
  }

  /** Returns the keys with a prefix, by a linearizable read. */
  static List<String> keys(Member to, String prefix) {
    RangeRequest range =
        RangeRequest.newBuilder()
            .setKey(bytes(prefix))
            .setRangeEnd(bytes(RecordedKeyRange.prefix(prefix).end()))
            .setKeysOnly(true)
            .build();
    return to.ask(KVGrpc.getRangeMethod(), range).getKvsList().stream()
        .map(found -> found.getKey().toStringUtf8())
        .toList();
  }

  /** Returns for each member's peer URL whether it votes, as of a linearizable read. */
  static Map<String, Boolean> memberList(Member to) {
    Map<String, Boolean> votes = new HashMap<>();
    to.ask(
            ClusterGrpc.getMemberListMethod(),
            MemberListRequest.newBuilder().setLinearizable(true).build())
        .getMembersList()
        .forEach(member -> votes.put(member.getPeerURLs(0), !member.getIsLearner()));
    return votes;
  }

  /** Returns the names of those whose majority this member would take as proof that it leads. */
  static Set<String> voters(Member to) {
    return to
        .ask(InsightGrpc.getOverviewMethod(), OverviewRequest.getDefaultInstance())
        .getMembersList()
        .stream()
        .filter(member -> !member.getIsLearner())
        .map(OverviewResponse.Member::getName)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  static boolean hasNewestClusterVersion(Member to) {
    VersionResponse version =
        to.ask(MembersGrpc.getVersionMethod(), VersionRequest.getDefaultInstance());
    return version.getClusterVersion() == version.getNewestClusterVersion();
  }

  /** Asks a leader to transfer its leadership. */
  static Future<?> transfer(Member leader, long term, Member to) {
    return leader.send(
        LeadershipGrpc.getTransferMethod(),
        TransferLeadershipRequest.newBuilder().setTo(to.name()).setTerm(term).build());
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
