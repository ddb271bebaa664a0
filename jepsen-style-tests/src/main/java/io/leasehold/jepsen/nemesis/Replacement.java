package io.leasehold.jepsen.nemesis;

import io.leasehold.jepsen.cluster.Capability;
import io.leasehold.jepsen.cluster.FaultCluster;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Replaces a member by a spare one, and that by a new member at the address of the first. */
final class Replacement implements Fault {
  private final Victims victims;
  private final Random random;
  private @Nullable String replaced;
  private boolean hasHappened;

  Replacement(Victims victims, Random random) {
    this.victims = victims;
    this.random = random;
  }

  @Override
  public Set<Capability> requires() {
    return Set.of(Capability.PROCESSES, Capability.SPARES);
  }

  @Override
  public void inject(FaultCluster cluster) {
    List<String> chosen = victims.choose(cluster, random);
    if (!chosen.isEmpty()) {
      String victim = chosen.get(0);
      replaced = victim;
      MemberChanges.replace(cluster, victim, spare(cluster));
      hasHappened = true;
    }
  }

  private static String spare(FaultCluster cluster) {
    return cluster.spares().get(0);
  }

  @Override
  public void heal(FaultCluster cluster) {
    String victim = replaced;
    if (victim == null) {
      return;
    }
    if (hasHappened || !cluster.votes(victim)) {
      MemberChanges.replace(cluster, spare(cluster), victim);
    } else {
      MemberChanges.remove(cluster, spare(cluster));
      cluster.start(victim);
    }
  }

  @Override
  public boolean hasHappened() {
    return hasHappened;
  }

  @Override
  public Set<String> members() {
    String victim = replaced;
    return victim == null ? Set.of() : Set.of(victim);
  }

  @Override
  public String describe() {
    return (replaced == null ? "nobody" : replaced)
        + (hasHappened ? " replaced, and put back as a new member" : " not replaced");
  }
}
