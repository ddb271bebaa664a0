package io.leasehold.jepsen.nemesis;

import io.leasehold.harness.Cleanup;
import io.leasehold.harness.MemberProcess;
import io.leasehold.jepsen.cluster.Testbed;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Injects one effect into some members, and remembers how to heal it. Single-use; one thread. */
public final class Fault {
  final Testbed<?> cluster;
  final List<MemberProcess> hit;
  final Random random;

  /** How long an effect that acts continuously goes on. */
  final Duration length;

  /** What the cluster had to do during the injection, and whether it did. */
  public final Map<String, Boolean> demands = new LinkedHashMap<>();

  private final Effect effect;
  private final Deque<Runnable> healing = new ArrayDeque<>();
  private final List<BooleanSupplier> proofs = new ArrayList<>();
  private final StringBuilder notes = new StringBuilder();
  private boolean isInjected;

  public Fault(
      Effect effect,
      Testbed<?> cluster,
      List<? extends MemberProcess> hit,
      Random random,
      Duration length) {
    this.effect = effect;
    this.cluster = cluster;
    this.hit = List.copyOf(hit);
    this.random = random;
    this.length = length;
  }

  /** Does nothing without victims. {@link #heal} must follow, even if this throws. */
  public void inject() {
    if (!hit.isEmpty()) {
      effect.inject(this);
      isInjected = true;
    }
  }

  /** Undoes as much as was injected, last things first, even if some steps fail. */
  public void heal() {
    Cleanup all = new Cleanup();
    while (!healing.isEmpty()) {
      all.attempt(healing.pop()::run);
    }
    all.finish(this + " was not healed");
  }

  /** Returns whether it really happened, as seen on the machine; known after healing. */
  public boolean hasHappened() {
    return isInjected && proofs.stream().allMatch(BooleanSupplier::getAsBoolean);
  }

  void onHeal(Runnable step) {
    healing.push(step);
  }

  /** Does something to each victim, and has it undone even if that fails halfway. */
  void each(Consumer<MemberProcess> action, Consumer<MemberProcess> undoing) {
    for (MemberProcess member : hit) {
      onHeal(() -> undoing.accept(member));
      action.accept(member);
    }
  }

  void happensIf(BooleanSupplier proof) {
    proofs.add(proof);
  }

  /** Lets the fault count only if a counter grows from now on. */
  void happensIfGrows(LongSupplier counter) {
    long before = counter.getAsLong();
    happensIf(() -> counter.getAsLong() > before);
  }

  /** Draws a time between two percentages of the election timeout. */
  int drawMillis(int leastPercent, int mostPercent) {
    return (int) cluster.electionTimeout().toMillis()
        * random.nextInt(leastPercent, mostPercent + 1)
        / 100;
  }

  void note(String detail) {
    notes.append("; ").append(detail);
  }

  @Override
  public String toString() {
    return effect.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " of " + hit + notes;
  }
}
