package io.leasehold.client.internal;

import io.leasehold.client.KeyRange;
import io.leasehold.client.WatchListener;
import io.leasehold.client.Watcher;
import io.leasehold.client.internal.ClientContext.DirectWatch;
import java.util.concurrent.Executor;

/** Watches the keys of a {@link Namespace}. Any thread. */
public final class NamespacedWatch implements DirectWatch {
  private final Namespace namespace;
  private final DirectWatch watches;

  public NamespacedWatch(Namespace namespace, DirectWatch watches) {
    this.namespace = namespace;
    this.watches = watches;
  }

  @Override
  public Watcher watch(KeyRange range, long fromRevision, WatchListener listener) {
    return watches.watch(
        namespace.inside(range), fromRevision, event -> listener.on(namespace.outside(event)));
  }

  @Override
  public Watcher watch(
      KeyRange range, long history, long fromRevision, WatchListener listener, Executor executor) {
    return watches.watch(
        namespace.inside(range),
        history,
        fromRevision,
        event -> listener.on(namespace.outside(event)),
        executor);
  }
}
