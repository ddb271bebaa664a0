package io.leasehold.core.state;

import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Identifies the log that began with one bootstrap, restore or recovery. Unlike the cluster ID,
 * which is a hash of settings, no two logs share its ID.
 *
 * @param id drawn by the first leader; 0 until that is committed
 * @param predecessors the IDs of the incarnations that this one was restored or recovered from, the
 *     nearest first
 */
public record Incarnation(long id, List<Long> predecessors) {
  /** The incarnation of a cluster that began empty and has no ID yet. */
  public static final Incarnation NONE = new Incarnation(0, List.of());

  /** Older predecessors are forgotten. */
  public static final int PREDECESSORS_MAX = 8;

  public Incarnation {
    predecessors = List.copyOf(predecessors);
  }

  /** Returns whether the incarnation has its ID. */
  public boolean isBound() {
    return id != 0;
  }

  /** Returns the incarnation, without an ID yet, of a cluster that is restored from this one. */
  public Incarnation successor() {
    return isBound()
        ? new Incarnation(
            0, Stream.concat(Stream.of(id), predecessors.stream()).limit(PREDECESSORS_MAX).toList())
        : this;
  }

  /** Adds the cluster ID, if any, that stands for a predecessor without an incarnation ID. */
  public Incarnation after(OptionalLong formerClusterId) {
    if (formerClusterId.isEmpty()) {
      return this;
    }
    return new Incarnation(
        id, Stream.concat(formerClusterId.stream().boxed(), predecessors.stream()).toList());
  }
}
