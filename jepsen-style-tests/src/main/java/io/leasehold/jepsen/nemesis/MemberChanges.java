package io.leasehold.jepsen.nemesis;

import io.leasehold.harness.Conditions;
import io.leasehold.jepsen.cluster.FaultCluster;
import java.time.Duration;

/** Adds, replaces and removes members, and retries until the cluster has done so. Stateless. */
final class MemberChanges {
  private static final Duration DONE_MAX = Duration.ofSeconds(60);

  private MemberChanges() {}

  /** Retries a membership request while it is rejected. */
  private static void ask(String what, Runnable change) {
    Conditions.await(
        what,
        DONE_MAX,
        () -> {
          change.run();
          return true;
        });
  }

  /** Adds a member and waits until it is a voter. */
  static void add(FaultCluster cluster, String member) {
    ask("the cluster adds " + member, () -> cluster.add(member));
    start(cluster, member);
    Conditions.await(member + " votes", DONE_MAX, () -> cluster.votes(member));
  }

  /** Replaces a member and stops the old one. */
  static void replace(FaultCluster cluster, String former, String successor) {
    ask(successor + " is to replace " + former, () -> cluster.replace(former, successor));
    start(cluster, successor);
    Conditions.await(
        successor + " has replaced " + former, DONE_MAX, () -> cluster.replace(former, successor));
    end(cluster, former);
  }

  private static void start(FaultCluster cluster, String member) {
    end(cluster, member);
    cluster.start(member, "--initial-cluster-state=existing");
  }

  /** Removes a member and stops it. */
  static void remove(FaultCluster cluster, String member) {
    ask("the cluster removes " + member, () -> cluster.remove(member));
    end(cluster, member);
  }

  private static void end(FaultCluster cluster, String member) {
    cluster.kill(member);
    cluster.wipe(member);
  }
}
