package io.leasehold.jepsen.cluster;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.harness.HarnessException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Holds the harness's connections to all members and combines their statuses. Add all members
 * before the first query; thread-safe afterwards.
 */
final class ControlChannels implements AutoCloseable {
  private final FaultCluster cluster;
  private final Map<String, ControlChannel> channels = new LinkedHashMap<>();

  /**
   * @param cluster knows which members are running or paused
   */
  ControlChannels(FaultCluster cluster) {
    this.cluster = cluster;
  }

  /**
   * @param tls null for plain text
   */
  void add(String member, HostPort client, @Nullable SslContext tls) {
    channels.put(member, new ControlChannel(client, tls));
  }

  ControlChannel of(String member) {
    ControlChannel found = channels.get(member);
    if (found == null) {
      throw new IllegalArgumentException("no member " + member);
    }
    return found;
  }

  /** As {@link FaultCluster#leader()}. */
  Optional<String> leader() {
    return statuses().entrySet().stream()
        .filter(entry -> entry.getValue().getLeader() != 0)
        .filter(entry -> entry.getValue().getLeader() == entry.getValue().getHeader().getMemberId())
        .max(Comparator.comparingLong(entry -> entry.getValue().getRaftTerm()))
        .map(Map.Entry::getKey);
  }

  /** Queries members concurrently, skipping paused ones, which would only time out. */
  private Map<String, StatusResponse> statuses() {
    Map<String, ListenableFuture<StatusResponse>> asked = new LinkedHashMap<>();
    for (String member : channels.keySet()) {
      if (cluster.isRunning(member) && !cluster.isPaused(member)) {
        asked.put(member, of(member).askStatus());
      }
    }
    Map<String, StatusResponse> answers = new LinkedHashMap<>();
    asked.forEach(
        (member, answer) -> {
          try {
            answers.put(member, answer.get());
          } catch (ExecutionException e) {
            // Does not answer: counts for nothing.
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HarnessException("interrupted", e);
          }
        });
    return answers;
  }

  /** As {@link FaultCluster#moveLeader}. */
  boolean moveLeader(String leader, String target) {
    try {
      long targetId = of(target).status().getHeader().getMemberId();
      of(leader).moveLeader(targetId);
      return true;
    } catch (StatusRuntimeException e) {
      return false;
    }
  }

  /** As {@link FaultCluster#isReady()}. */
  boolean isReady() {
    Map<String, StatusResponse> statuses = statuses();
    Set<Long> leaders = new HashSet<>();
    Set<Long> present = new HashSet<>();
    for (StatusResponse status : statuses.values()) {
      leaders.add(status.getLeader());
      present.add(status.getHeader().getMemberId());
    }
    long running = channels.keySet().stream().filter(cluster::isRunning).count();
    return statuses.size() == running && leaders.size() == 1 && present.containsAll(leaders);
  }

  @Override
  public void close() {
    Cleanup cleanup = new Cleanup();
    channels.values().forEach(channel -> cleanup.attempt(channel::close));
    cleanup.finish("connections stay open");
  }
}
