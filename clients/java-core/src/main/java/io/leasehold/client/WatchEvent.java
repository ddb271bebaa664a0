package io.leasehold.client;

import java.util.List;

/**
 * Describes an event of a watch, delivered to a {@link WatchListener}.
 *
 * <p>More kinds will be added: handle unknown ones in a default branch.
 */
public sealed interface WatchEvent {
  /** Keys changed; all changes of a revision come together, and in order. */
  record Changed(List<KeyChange> changes) implements WatchEvent {
    public Changed {
      changes = List.copyOf(changes);
    }
  }

  /**
   * History was compacted before it was delivered: changes from {@code lostFrom} on, and before
   * {@code continuesAt}, are missing. Read the keys again; the watch continues automatically.
   *
   * <p>Also sent when the cluster was restored or set up again. Earlier changes may be undone then,
   * and {@code continuesAt} may be the smaller revision.
   */
  record Compacted(long lostFrom, long continuesAt) implements WatchEvent {}

  /** The cluster rejected the watch, or the client was closed; the last event. */
  record Ended(String reason) implements WatchEvent {}
}
