package io.leasehold.api.history;

import io.grpc.Metadata;
import io.leasehold.api.etcdserverpb.StatusResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Describes the history of one member.
 *
 * @param predecessors the IDs of the histories from which it was restored or recovered; the cluster
 *     ID for one that had none
 * @param hasLeader whether the member knows a leader
 */
public record HistoryReport(ClusterHistory history, List<Long> predecessors, boolean hasLeader) {
  private static final int HEX = 16;

  public HistoryReport {
    predecessors = List.copyOf(predecessors);
  }

  /** Returns the report of a server that ignores the headers, such as etcd. */
  public static HistoryReport of(StatusResponse status) {
    return new HistoryReport(
        new ClusterHistory(status.getHeader().getClusterId(), 0),
        List.of(),
        status.getLeader() != 0);
  }

  /** Parses the trailers of a refusal; empty if they hold no valid report. */
  public static Optional<HistoryReport> of(Metadata trailers) {
    String named = trailers.get(HistoryHeaders.PREDECESSORS);
    List<Long> predecessors = new ArrayList<>();
    try {
      for (String id : named == null ? new String[0] : named.split(",", -1)) {
        predecessors.add(Long.parseUnsignedLong(id, HEX));
      }
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
    boolean hasLeader = Boolean.parseBoolean(trailers.get(HistoryHeaders.HAS_LEADER));
    return HistoryHeaders.history(trailers)
        .map(history -> new HistoryReport(history, predecessors, hasLeader));
  }

  /** Returns the trailers of a refusal. */
  public Metadata trailers() {
    Metadata trailers = new Metadata();
    trailers.put(HistoryHeaders.HISTORY, history.header());
    trailers.put(HistoryHeaders.HAS_LEADER, Boolean.toString(hasLeader));
    if (!predecessors.isEmpty()) {
      trailers.put(
          HistoryHeaders.PREDECESSORS,
          predecessors.stream().map(Long::toHexString).collect(Collectors.joining(",")));
    }
    return trailers;
  }
}
