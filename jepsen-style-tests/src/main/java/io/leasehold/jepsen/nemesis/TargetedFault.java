package io.leasehold.jepsen.nemesis;

import io.leasehold.jepsen.cluster.Capability;
import io.leasehold.jepsen.cluster.Cleanup;
import io.leasehold.jepsen.cluster.FaultCluster;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Tracks the members that a fault targets, and applies a step to each of them. */
abstract class TargetedFault implements Fault {
  final Random random;

  /** The targeted members. They are recorded before any change, so a partial one is undone too. */
  final Set<String> hit = new TreeSet<>();

  boolean hasHappened;

  private final Victims victims;
  private final Set<Capability> required;

  TargetedFault(Victims victims, Random random, Capability... required) {
    this.victims = victims;
    this.random = random;
    this.required = Set.of(required);
  }

  /** Injects the fault into the members in {@link #hit}, which may be none. */
  abstract void injectIntoTargets(FaultCluster cluster);

  @Override
  public final void inject(FaultCluster cluster) {
    hit.addAll(victims.choose(cluster, random));
    injectIntoTargets(cluster);
  }

  /** Runs a step for each member, even if it fails for some, and then reports the failures. */
  final void injectEach(Consumer<String> step) {
    forEach(step, " did not work");
  }

  /** As {@link #injectEach}, for healing. */
  final void healEach(Consumer<String> step) {
    forEach(step, " was not healed");
  }

  private void forEach(Consumer<String> step, String complaint) {
    Cleanup all = new Cleanup();
    hit.forEach(member -> all.attempt(() -> step.accept(member)));
    all.finish(describe() + complaint);
  }

  /** Returns whether there are targets, and all of them pass a test. */
  final boolean allTargets(Predicate<String> test) {
    return !hit.isEmpty() && hit.stream().allMatch(test);
  }

  final String names() {
    return hit.isEmpty() ? "nobody" : String.join(", ", hit);
  }

  @Override
  public final Set<Capability> requires() {
    return required;
  }

  @Override
  public final boolean hasHappened() {
    return hasHappened;
  }

  @Override
  public final Set<String> members() {
    return Set.copyOf(hit);
  }
}
