package io.leasehold.client.internal.grpc;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.WatchCancelRequest;
import io.leasehold.api.etcdserverpb.WatchRequest;
import io.leasehold.api.etcdserverpb.WatchResponse;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Creates and cancels the watchers of one gRPC call, and finds the watch that a response belongs
 * to. One thread.
 *
 * <p>The response to a create request does not name the request, so only the order matches them.
 */
final class CallWatchers {
  /** The create requests that may await their response, which is as many as a member reads. */
  private static final int UNANSWERED_MAX = 128;

  private final Consumer<WatchRequest> call;
  private final BooleanSupplier answersInOrder;
  private final Set<ResumedWatch> unsent = new LinkedHashSet<>();
  private final Queue<ResumedWatch> unanswered = new ArrayDeque<>();

  /** The unanswered watches that have ended. Their watchers are canceled once they have IDs. */
  private final Set<ResumedWatch> abandoned = new HashSet<>();

  private final Map<Long, ResumedWatch> byId = new HashMap<>();
  private final Map<ResumedWatch, Long> ids = new HashMap<>();

  /** Whether a probe awaits its response. It was sent before all unanswered watches. */
  private boolean isProbing;

  /**
   * @param answersInOrder false for a server that may be etcd's grpc-proxy, which then gets one
   *     create request at a time
   */
  CallWatchers(Consumer<WatchRequest> call, BooleanSupplier answersInOrder) {
    this.call = call;
    this.answersInOrder = answersInOrder;
  }

  void create(ResumedWatch watch) {
    unsent.add(watch);
    sendMore();
  }

  private void sendMore() {
    int max = answersInOrder.getAsBoolean() ? UNANSWERED_MAX : 1;
    while (!unsent.isEmpty() && unanswered.size() + (isProbing ? 1 : 0) < max) {
      ResumedWatch watch = unsent.iterator().next();
      unsent.remove(watch);
      unanswered.add(watch);
      call.accept(WatchRequest.newBuilder().setCreateRequest(watch.resumption()).build());
    }
  }

  void cancel(ResumedWatch watch) {
    Long id = ids.remove(watch);
    if (id != null) {
      byId.remove(id);
      call.accept(
          WatchRequest.newBuilder()
              .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
              .build());
    } else if (!unsent.remove(watch) && unanswered.contains(watch)) {
      abandoned.add(watch);
    }
  }

  /** Sends a request that every server rejects, unless the member owes a response anyway. */
  void probe(ByteString watchedKey) {
    if (!isProbing && unanswered.isEmpty()) {
      isProbing = true;
      call.accept(WatchProbes.emptyWatch(watchedKey));
    }
  }

  /** Records a response, and returns its watch; null for a probe, or a watch that has ended. */
  @Nullable ResumedWatch recipientOf(WatchResponse response) {
    if (response.getCreated()) {
      ResumedWatch watch = isProbing ? null : unanswered.poll();
      isProbing = false;
      sendMore();
      return watch == null ? null : created(watch, response);
    }
    ResumedWatch watch = byId.get(response.getWatchId());
    if (watch != null && (response.getCanceled() || response.getCompactRevision() != 0)) {
      byId.remove(response.getWatchId());
      ids.remove(watch);
    }
    return watch;
  }

  private @Nullable ResumedWatch created(ResumedWatch watch, WatchResponse response) {
    if (!response.getCanceled()) {
      byId.put(response.getWatchId(), watch);
      ids.put(watch, response.getWatchId());
    }
    if (abandoned.remove(watch)) {
      cancel(watch);
      return null;
    }
    return watch;
  }
}
