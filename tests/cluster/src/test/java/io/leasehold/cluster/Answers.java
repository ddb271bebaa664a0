package io.leasehold.cluster;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.StatusRuntimeException;
import io.leasehold.api.etcdserverpb.CompactionRequest;
import io.leasehold.api.etcdserverpb.DeleteRangeRequest;
import io.leasehold.api.etcdserverpb.LeaseGrantRequest;
import io.leasehold.api.etcdserverpb.LeaseLeasesRequest;
import io.leasehold.api.etcdserverpb.LeaseLeasesResponse;
import io.leasehold.api.etcdserverpb.LeaseRevokeRequest;
import io.leasehold.api.etcdserverpb.LeaseStatus;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.harness.MemberProcess;
import java.util.Comparator;

/** Sends requests and normalizes the responses, so that those of two clusters can be compared. */
final class Answers {
  private Answers() {}

  /**
   * What came of a request.
   *
   * @param revision of the answer's header; 0 for a refusal
   * @param text the whole answer, or code and text of the refusal
   */
  record Answer(long revision, String text) {

    boolean isRefusal() {
      return revision == 0;
    }
  }

  /** Sends a request to a member and waits for what comes of it. */
  static Answer of(MemberProcess member, Message request) {
    try {
      if (request instanceof RangeRequest range) {
        return answer(member.keys().range(range));
      } else if (request instanceof PutRequest put) {
        return answer(member.keys().put(put));
      } else if (request instanceof DeleteRangeRequest delete) {
        return answer(member.keys().deleteRange(delete));
      } else if (request instanceof TxnRequest txn) {
        return answer(member.keys().txn(txn));
      } else if (request instanceof CompactionRequest compaction) {
        return answer(member.keys().compact(compaction));
      } else if (request instanceof LeaseGrantRequest grant) {
        return answer(member.leases().leaseGrant(grant));
      } else if (request instanceof LeaseRevokeRequest revoke) {
        return answer(member.leases().leaseRevoke(revoke));
      } else if (request instanceof LeaseTimeToLiveRequest ask) {
        return timeToLive(member.leases().leaseTimeToLive(ask));
      } else if (request instanceof LeaseLeasesRequest ask) {
        return leases(member.leases().leaseLeases(ask));
      }
      throw new AssertionError("no such call: " + request);
    } catch (StatusRuntimeException e) {
      return new Answer(0, e.getStatus().getCode() + ": " + e.getStatus().getDescription());
    }
  }

  /**
   * The time left differs by what passed since the grant, the revision by how far the member has
   * come; etcd lists the keys in any order.
   */
  private static Answer timeToLive(LeaseTimeToLiveResponse response) {
    LeaseTimeToLiveResponse.Builder common =
        response.toBuilder().clearHeader().setTTL(Long.signum(response.getTTL())).clearKeys();
    response.getKeysList().stream()
        .sorted(ByteString.unsignedLexicographicalComparator())
        .forEach(common::addKeys);
    return answer(response.getHeader(), common.build());
  }

  /** As above; etcd lists the leases by the time they have left. */
  private static Answer leases(LeaseLeasesResponse response) {
    LeaseLeasesResponse.Builder common = response.toBuilder().clearHeader().clearLeases();
    response.getLeasesList().stream()
        .sorted(Comparator.comparingLong(LeaseStatus::getID))
        .forEach(common::addLeases);
    return answer(response.getHeader(), common.build());
  }

  private static Answer answer(ResponseHeader header, Message common) {
    return new Answer(header.getRevision(), common.toString());
  }

  /** Keeps only the revision of the header, since the rest differs between clusters. */
  private static Answer answer(Message response) {
    FieldDescriptor field = response.getDescriptorForType().findFieldByName("header");
    ResponseHeader header = (ResponseHeader) response.getField(field);
    ResponseHeader common = ResponseHeader.newBuilder().setRevision(header.getRevision()).build();
    return answer(header, response.toBuilder().setField(field, common).build());
  }
}
