package io.leasehold.core.state;

import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Identifies the log that began with one founding, restore or recovery. Unlike the cluster ID,
 * which is a hash of settings, no two logs share its ID.
 *
 * @param id drawn by the first leader; 0 until that is committed
 * @param predecessors the IDs of the histories that this one was restored or recovered from, the
 *     nearest first
 */
public record History(long id, List<Long> predecessors) {
  /** The history of a cluster that began empty and has no ID yet. */
  public static final History NONE = new History(0, List.of());

  /** Older predecessors are forgotten. */
  public static final int PREDECESSORS_MAX = 8;

  public History {
    predecessors = List.copyOf(predecessors);
  }

  /** Returns whether the history has its ID. */
  public boolean isBound() {
    return id != 0;
  }

  /** Returns the history, without an ID yet, of a cluster that is restored from this one. */
  public History successor() {
    return isBound()
        ? new History(
            0, Stream.concat(Stream.of(id), predecessors.stream()).limit(PREDECESSORS_MAX).toList())
        : this;
  }

  /** Adds the cluster ID, if any, that stands for a predecessor without a history ID. */
  public History after(OptionalLong formerClusterId) {
    if (formerClusterId.isEmpty()) {
      return this;
    }
    return new History(
        id, Stream.concat(formerClusterId.stream().boxed(), predecessors.stream()).toList());
  }
}
