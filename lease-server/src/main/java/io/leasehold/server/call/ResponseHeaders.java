package io.leasehold.server.call;

import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.raft.ReplicatedLog;
import io.leasehold.raft.ReplicatedState;

/**
 * Builds etcd's {@code ResponseHeader} for every response: cluster ID, member ID, revision and
 * term. Caches the latest headers, since renewals need hundreds of thousands of identical ones per
 * second. Any thread.
 */
public final class ResponseHeaders {
  private final long clusterId;
  private final long memberId;
  private final ReplicatedLog log;
  private final ReplicatedState state;
  private volatile ResponseHeader latest;

  /** The header last requested for an earlier revision: many watchers need the same one. */
  private volatile ResponseHeader earlier;

  public ResponseHeaders(long clusterId, long memberId, ReplicatedLog log, ReplicatedState state) {
    this.clusterId = clusterId;
    this.memberId = memberId;
    this.log = log;
    this.state = state;
    this.latest = build(0, 0);
    this.earlier = latest;
  }

  /** Returns the header of an answer about leases or keys. */
  public ResponseHeader current() {
    ResponseHeader header = latest;
    long revision = state.revision();
    long term = log.leadership().term();
    if (!isOf(header, revision, term)) {
      header = build(revision, term);
      latest = header;
    }
    return header;
  }

  /** Returns the header of a response as of a revision. */
  public ResponseHeader at(long revision) {
    long term = log.leadership().term();
    ResponseHeader header = latest;
    if (isOf(header, revision, term)) {
      return header;
    }
    header = earlier;
    if (!isOf(header, revision, term)) {
      header = build(revision, term);
      earlier = header;
    }
    return header;
  }

  private static boolean isOf(ResponseHeader header, long revision, long term) {
    return header.getRevision() == revision && header.getRaftTerm() == term;
  }

  /** Returns the header of an answer about the cluster itself, which has no revision. */
  public ResponseHeader withoutRevision() {
    return build(0, log.leadership().term());
  }

  private ResponseHeader build(long revision, long term) {
    return ResponseHeader.newBuilder()
        .setClusterId(clusterId)
        .setMemberId(memberId)
        .setRevision(revision)
        .setRaftTerm(term)
        .build();
  }
}
