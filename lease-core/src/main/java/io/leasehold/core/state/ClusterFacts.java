package io.leasehold.core.state;

import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.event.EventRecorder;
import io.leasehold.core.key.KeySpace;
import org.jspecify.annotations.Nullable;

/** Keeps the cluster's version, its incarnation, and a restore that is pending. Apply thread. */
final class ClusterFacts {
  private final StateStore store;
  private final KeySpace keys;
  private final EventRecorder recorder;
  private final EarlierHolders earlierHolders;
  private int clusterVersion = ClusterVersion.NONE;
  private @Nullable RestoreMarker restoration;
  private Incarnation incarnation = Incarnation.NONE;
  private long hash;

  ClusterFacts(
      StateStore store, KeySpace keys, EventRecorder recorder, EarlierHolders earlierHolders) {
    this.store = store;
    this.keys = keys;
    this.recorder = recorder;
    this.earlierHolders = earlierHolders;
  }

  void reload() {
    clusterVersion = store.clusterVersion();
    keys.reload(clusterVersion >= ClusterVersion.ONE_QUEUE);
    restoration = store.restoration();
    incarnation = store.incarnation();
    hash =
        RecordHash.ofClusterVersion(clusterVersion)
            + RecordHash.of(restoration)
            + RecordHash.of(incarnation);
  }

  long hash() {
    return hash;
  }

  int clusterVersion() {
    return clusterVersion;
  }

  @Nullable RestoreMarker restoration() {
    return restoration;
  }

  Incarnation incarnation() {
    return incarnation;
  }

  Outcome raiseVersion(int version) {
    if (clusterVersion < ClusterVersion.ONE_QUEUE && version >= ClusterVersion.ONE_QUEUE) {
      earlierHolders.note();
      keys.uniteQueues();
    }
    if (version > clusterVersion) {
      hash -= RecordHash.ofClusterVersion(clusterVersion);
      clusterVersion = version;
      hash += RecordHash.ofClusterVersion(clusterVersion);
      store.putClusterVersion(clusterVersion);
    }
    return new Outcome.ClusterVersionSet(clusterVersion);
  }

  Outcome noOp(long entryTerm, Command.NoOp noOp) {
    if (!noOp.leader().isEmpty()) {
      recorder.leaderChanged(entryTerm, noOp.leader());
    }
    return raiseVersion(ClusterVersion.FIRST);
  }

  Outcome completeRestore(Command.CompleteRestore complete) {
    if (restoration != null && complete.revision() > keys.revision()) {
      keys.skipTo(complete.revision());
      recorder.restored();
      hash -= RecordHash.of(restoration);
      restoration = null;
      store.endRestoration();
    }
    return new Outcome.RestoreCompleted(keys.revision());
  }

  Outcome bindIncarnation(Command.BindIncarnation bind) {
    if (!incarnation.isBound()) {
      hash -= RecordHash.of(incarnation);
      incarnation = new Incarnation(bind.id(), incarnation.predecessors());
      hash += RecordHash.of(incarnation);
      store.putIncarnation(incarnation);
    }
    return new Outcome.IncarnationBound(incarnation.id());
  }

  /**
   * Events and holders are part of the hash, so an entry must always replay with the same answer.
   */
  boolean recordsEvents() {
    return clusterVersion >= ClusterVersion.EVENTS;
  }
}
