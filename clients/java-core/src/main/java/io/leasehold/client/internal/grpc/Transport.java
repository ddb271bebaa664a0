package io.leasehold.client.internal.grpc;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Carries requests and watches to one cluster, with failover, login and history tracking, for the
 * client and for leasectl. Any thread.
 */
public final class Transport {
  /** Holds credentials. */
  public record User(String name, String password) {
    @Override
    public String toString() {
      return name;
    }
  }

  /**
   * Holds what a transport connects to.
   *
   * @param isCommand whether it serves one command of an operator. It then begins at the first
   *     address, takes that member's history, and gives a lone member the whole timeout
   */
  public record Settings(
      List<String> addresses, @Nullable User user, Duration requestTimeout, boolean isCommand) {}

  final Platform platform;
  final Duration requestTimeout;
  final Endpoints endpoints;
  final HolderHeaders holder;
  final OutageLog outage = new OutageLog();
  final Set<ResumedWatch> watches = Collections.synchronizedSet(new LinkedHashSet<>());
  private final HistoryTracker histories;
  private final Calls calls;

  public Transport(Platform platform, Settings settings, HolderHeaders holder) {
    this.platform = platform;
    this.holder = holder;
    requestTimeout = settings.requestTimeout();
    histories = new HistoryTracker(platform, settings);
    endpoints = new Endpoints(platform, settings, histories);
    calls = new Calls(platform, settings, endpoints, holder, outage);
    endpoints.whenLeft(
        left ->
            platform
                .owner()
                .execute(() -> List.copyOf(watches).forEach(watch -> watch.leave(left))));
    histories.addListener(() -> List.copyOf(watches).forEach(ResumedWatch::historyChanged));
  }

  public Calls calls() {
    return calls;
  }

  public HistoryTracker histories() {
    return histories;
  }

  public Endpoints endpoints() {
    return endpoints;
  }

  /** Fails all requests, and ends connections and threads. */
  public void close() {
    calls.close();
    platform.owner().close();
    histories.close();
    endpoints.close();
    platform.network().close();
    calls.endAll();
  }
}
