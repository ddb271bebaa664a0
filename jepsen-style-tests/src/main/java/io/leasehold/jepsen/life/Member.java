package io.leasehold.jepsen.life;

import io.leasehold.harness.Backend;
import io.leasehold.harness.Cluster;
import io.leasehold.harness.Machine;
import io.leasehold.harness.MemberProcess;
import io.leasehold.jepsen.cluster.Syncs;
import java.nio.file.Path;
import java.util.List;

/** Adds to a member what the operator of a life-cycle run knows of it. */
final class Member extends MemberProcess {
  /** Whether its data are from a mistake, so that the recorded clients must not reach it. */
  final boolean isStray;

  boolean replaces;
  boolean isFormerRelease;
  boolean votes;
  boolean wasOnlyVoter;

  /** Whether it has a reason to stop by itself. */
  volatile boolean mayExit;

  Member(Backend backend, String name, Machine machine, Path data, Path log, boolean isStray) {
    super(backend, name, machine, data, log);
    this.isStray = isStray;
    this.mayExit = isStray;
  }

  String token() {
    return setting("--initial-cluster-token");
  }

  String initialCluster() {
    return setting("--initial-cluster");
  }

  /** Returns whether its settings name another member at that member's present address. */
  boolean lists(Member other) {
    return List.of(initialCluster().split(",")).contains(Cluster.list(List.of(other)));
  }

  /** Returns whether it runs, with a disk that works. */
  boolean isResponsive() {
    return isRunning() && !isFrozen() && !Syncs.of(this).hangs() && !Syncs.of(this).refuses();
  }
}
