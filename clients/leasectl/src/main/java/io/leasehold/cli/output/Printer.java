package io.leasehold.cli.output;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.leasehold.api.etcdserverpb.AlarmResponse;
import io.leasehold.api.etcdserverpb.DeleteRangeResponse;
import io.leasehold.api.etcdserverpb.HashKVResponse;
import io.leasehold.api.etcdserverpb.LeaseGrantResponse;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveResponse;
import io.leasehold.api.etcdserverpb.LeaseLeasesResponse;
import io.leasehold.api.etcdserverpb.LeaseRevokeResponse;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.leasehold.api.etcdserverpb.MemberListResponse;
import io.leasehold.api.etcdserverpb.MoveLeaderResponse;
import io.leasehold.api.etcdserverpb.PutResponse;
import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.api.etcdserverpb.TxnResponse;
import io.leasehold.api.etcdserverpb.WatchResponse;
import io.leasehold.api.v1.VersionResponse;
import io.leasehold.backup.FileStatus;
import java.time.Duration;
import java.util.List;

/**
 * Formats responses for printing, including line endings. Each output format has one
 * implementation.
 */
public interface Printer {
  /** Pairs a member with its response. */
  record EndpointAnswer<A extends Message>(String endpoint, A answer) {}

  /**
   * Whether a member can serve.
   *
   * @param error why not; empty if it can
   */
  record EndpointHealth(String endpoint, Duration took, String error) {
    public boolean isHealthy() {
      return error.isEmpty();
    }
  }

  ByteString granted(LeaseGrantResponse answer);

  ByteString revoked(long id, LeaseRevokeResponse answer);

  ByteString kept(LeaseKeepAliveResponse answer);

  ByteString timeToLive(LeaseTimeToLiveResponse answer, boolean withKeys);

  ByteString leases(LeaseLeasesResponse answer);

  ByteString put(PutResponse answer);

  ByteString found(RangeResponse answer);

  ByteString counted(RangeResponse answer);

  ByteString deleted(DeleteRangeResponse answer);

  ByteString transaction(TxnResponse answer);

  ByteString watched(WatchResponse answer);

  ByteString members(MemberListResponse answer);

  ByteString statuses(List<EndpointAnswer<StatusResponse>> all);

  ByteString versions(List<EndpointAnswer<VersionResponse>> all);

  ByteString hashes(List<EndpointAnswer<HashKVResponse>> all);

  ByteString healths(List<EndpointHealth> all);

  ByteString alarms(AlarmResponse answer);

  ByteString backup(FileStatus status);

  /**
   * Formats the result of a request about users, roles or limits.
   *
   * @param simple the human-readable lines
   */
  ByteString response(Message answer, String simple);

  ByteString leaderMoved(long from, long to, MoveLeaderResponse answer);
}
