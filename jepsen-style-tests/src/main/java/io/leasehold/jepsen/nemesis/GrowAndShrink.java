package io.leasehold.jepsen.nemesis;

import io.leasehold.jepsen.cluster.Capability;
import io.leasehold.jepsen.cluster.Cleanup;
import io.leasehold.jepsen.cluster.FaultCluster;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * Injects membership changes: adds the spare members to the cluster as voters, and removes them
 * when the fault is healed.
 */
final class GrowAndShrink implements Fault {
  private final Set<String> added = new TreeSet<>();

  @Override
  public Set<Capability> requires() {
    return Set.of(Capability.PROCESSES, Capability.SPARES);
  }

  @Override
  public void inject(FaultCluster cluster) {
    for (String spare : cluster.spares()) {
      MemberChanges.add(cluster, spare);
      added.add(spare);
    }
  }

  @Override
  public void heal(FaultCluster cluster) {
    Cleanup all = new Cleanup();
    cluster.spares().forEach(spare -> all.attempt(() -> MemberChanges.remove(cluster, spare)));
    all.finish(describe() + " was not healed");
  }

  @Override
  public boolean hasHappened() {
    return !added.isEmpty();
  }

  @Override
  public Set<String> members() {
    return Collections.unmodifiableSet(added);
  }

  @Override
  public String describe() {
    return (added.isEmpty() ? "nobody" : String.join(", ", added)) + " added and removed";
  }
}
