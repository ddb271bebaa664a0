package io.leasehold.api.incarnation;

import io.grpc.Metadata;
import io.leasehold.api.etcdserverpb.StatusResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Describes the incarnation of one member.
 *
 * @param predecessors the IDs of the incarnations from which it was restored or recovered; the
 *     cluster ID for one that had none
 * @param hasLeader whether the member knows a leader
 */
public record IncarnationReport(
    ClusterIncarnation incarnation, List<Long> predecessors, boolean hasLeader) {
  private static final int HEX = 16;

  public IncarnationReport {
    predecessors = List.copyOf(predecessors);
  }

  /** Returns the report of a server that ignores the headers, such as etcd. */
  public static IncarnationReport of(StatusResponse status) {
    return new IncarnationReport(
        new ClusterIncarnation(status.getHeader().getClusterId(), 0),
        List.of(),
        status.getLeader() != 0);
  }

  /** Parses the trailers of a refusal; empty if they hold no valid report. */
  public static Optional<IncarnationReport> of(Metadata trailers) {
    String named = trailers.get(IncarnationHeaders.PREDECESSORS);
    List<Long> predecessors = new ArrayList<>();
    try {
      for (String id : named == null ? new String[0] : named.split(",", -1)) {
        predecessors.add(Long.parseUnsignedLong(id, HEX));
      }
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
    boolean hasLeader = Boolean.parseBoolean(trailers.get(IncarnationHeaders.HAS_LEADER));
    return IncarnationHeaders.incarnation(trailers)
        .map(incarnation -> new IncarnationReport(incarnation, predecessors, hasLeader));
  }

  /** Returns the trailers of a refusal. */
  public Metadata trailers() {
    Metadata trailers = new Metadata();
    trailers.put(IncarnationHeaders.INCARNATION, incarnation.header());
    trailers.put(IncarnationHeaders.HAS_LEADER, Boolean.toString(hasLeader));
    if (!predecessors.isEmpty()) {
      trailers.put(
          IncarnationHeaders.PREDECESSORS,
          predecessors.stream().map(Long::toHexString).collect(Collectors.joining(",")));
    }
    return trailers;
  }
}
