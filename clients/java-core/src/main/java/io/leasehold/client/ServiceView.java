package io.leasehold.client;

import io.leasehold.client.internal.cluster.ObservableKeys;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the instances of a service. Reads from memory, and returns the last known state while the
 * cluster is unreachable.
 */
public final class ServiceView implements AutoCloseable {
  private final ServiceListener listener;
  private final WatchedPrefix<ServiceInstance> view;
  private @Nullable List<ServiceInstance> told;

  private ServiceView(
      ObservableKeys cluster, String service, Bytes prefix, ServiceListener listener) {
    this.listener = listener;
    Function<KeyEntry, ServiceInstance> convert =
        entry ->
            new ServiceInstance(
                service, entry.key().from(prefix.size()).text(), entry.value().text());
    this.view = new WatchedPrefix<>(cluster, prefix, convert, this::changed, cluster.callbacks());
  }

  static ServiceView start(
      ObservableKeys cluster, String service, Bytes prefix, ServiceListener listener) {
    ServiceView view = new ServiceView(cluster, service, prefix, listener);
    cluster.callbacks().execute(view::changed);
    return view;
  }

  private synchronized void changed() {
    if (view == null) {
      // A change during construction is handled when construction completes.
      return;
    }
    List<ServiceInstance> now = instances();
    if (!now.equals(told)) {
      told = now;
      listener.on(now);
    }
  }

  /**
   * Returns the last known instances, ordered by ID, as a read-only list that later changes leave
   * as it is.
   */
  public List<ServiceInstance> instances() {
    return view.list();
  }

  /** Stops watching for changes. */
  @Override
  public void close() {
    view.close();
  }
}
