package io.leasehold.server.insight.holders;

import io.leasehold.api.v1.Hold;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.key.LockKey.Kind;
import java.util.Map;
import java.util.Set;

/** Says which older keys of a lock's queue a key waits for, by the cluster's version. */
public enum WaitRule {
  /** Only readers share a name with each other, and permits with each other. */
  ONE_QUEUE,

  /**
   * While members of 0.6 may be present: read-write locks have a queue of their own, and every key
   * directly under a queue's prefix is waited for.
   */
  BY_PREFIX;

  public static WaitRule of(int clusterVersion) {
    return clusterVersion >= ClusterVersion.ONE_QUEUE ? ONE_QUEUE : BY_PREFIX;
  }

  /** Returns whether a key certainly waits for an older one. */
  public boolean excludes(Kind older, Kind younger) {
    return competes(older, younger) && !dependsOnPermits(older, younger);
  }

  /** Returns whether only the number of permits decides if a key waits for an older one. */
  private boolean dependsOnPermits(Kind older, Kind younger) {
    return younger == Kind.PERMIT && (older == Kind.PERMIT || this == BY_PREFIX);
  }

  /** Returns whether a key may wait for an older one. */
  public boolean competes(Kind older, Kind younger) {
    return !(older == Kind.READ && younger == Kind.READ)
        && (this == ONE_QUEUE || isReadOrWrite(older) == isReadOrWrite(younger));
  }

  static boolean isReadOrWrite(Kind kind) {
    return kind == Kind.READ || kind == Kind.WRITE;
  }

  /** Returns the state of a key behind older keys of these kinds. */
  Hold.State state(Kind own, Set<Kind> older) {
    Hold.State state = Hold.State.HOLDING;
    for (Kind kind : older) {
      if (excludes(kind, own)) {
        return Hold.State.WAITING;
      } else if (competes(kind, own)) {
        state = Hold.State.HOLDING_OR_WAITING;
      }
    }
    return state;
  }

  /**
   * Returns when a holder acquired its lock; 0 if that is not known.
   *
   * @param olderEnds when the last older key of each kind ended
   */
  long acquiredMillis(LeasedKey holder, Map<Kind, Long> olderEnds) {
    Kind own = holder.role().rivalKind();
    long earliest = holder.key().sinceMillis();
    long latest = earliest;
    for (Map.Entry<Kind, Long> end : olderEnds.entrySet()) {
      earliest = Math.max(earliest, excludes(end.getKey(), own) ? end.getValue() : 0);
      latest = Math.max(latest, competes(end.getKey(), own) ? end.getValue() : 0);
    }
    return earliest == latest && holder.key().sinceMillis() > 0 ? earliest : 0;
  }
}
