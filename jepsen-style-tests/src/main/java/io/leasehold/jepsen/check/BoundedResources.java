package io.leasehold.jepsen.check;

import io.leasehold.jepsen.trace.Entry;
import io.leasehold.jepsen.trace.Entry.MemberState;
import io.leasehold.jepsen.trace.Entry.ResourceUse;
import io.leasehold.jepsen.trace.Sizes;
import io.leasehold.jepsen.trace.Trace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/**
 * Checks that each member's disk and memory stay within the bounds of the run's sizes, and level
 * off in a long run.
 */
final class BoundedResources {
  /** A shorter run, or one that wrote less, may rightly still grow at its end. */
  private static final long LONG_RUN_NANOS = TimeUnit.MINUTES.toNanos(20);

  private static final int LONG_RUN_QUOTAS = 3;

  /**
   * By how much the last third may exceed the peak before it. Steady growth from zero gives 1.5.
   */
  private static final double GROWTH_MAX = 1.2;

  private final List<ResourceUse> uses;
  private final Findings findings = new Findings(Property.BOUNDED_RESOURCES);

  private BoundedResources(List<ResourceUse> uses) {
    this.uses = uses;
  }

  static Verdict judge(Sizes sizes, Trace trace) {
    List<ResourceUse> uses = trace.all(ResourceUse.class);
    return uses.stream().anyMatch(use -> use.log() > 0)
        ? new BoundedResources(uses).check(sizes, ofFollowers(sizes, trace))
        : Verdict.unknown(Property.BOUNDED_RESOURCES, "no member's log was measured");
  }

  /**
   * Returns the measurements of members that have not led recently. A member may have led before
   * its first one.
   */
  private static List<ResourceUse> ofFollowers(Sizes sizes, Trace trace) {
    List<ResourceUse> found = new ArrayList<>();
    Map<String, Long> writtenWhenLeading = new HashMap<>();
    for (Entry entry : trace.entries()) {
      if (entry instanceof MemberState state && state.leader()) {
        writtenWhenLeading.remove(state.node());
      } else if (entry instanceof ResourceUse use) {
        long then = writtenWhenLeading.computeIfAbsent(use.node(), node -> use.written());
        if (use.written() - then >= sizes.shrinkMebibytes()) {
          found.add(use);
        }
      }
    }
    return found;
  }

  private Verdict check(Sizes sizes, List<ResourceUse> followers) {
    requireWithin(uses, "log", ResourceUse::log, sizes.logMebibytesMax(true));
    requireWithin(uses, "data directory", ResourceUse::data, sizes.dataMebibytesMax(true));
    requireWithin(uses, "memory", ResourceUse::peakMemory, sizes.memoryMebibytesMax());
    if (!followers.isEmpty()) {
      requireWithin(followers, "follower log", ResourceUse::log, sizes.logMebibytesMax(false));
      requireWithin(
          followers, "follower directory", ResourceUse::data, sizes.dataMebibytesMax(false));
    }
    ResourceUse last = uses.get(uses.size() - 1);
    findings.figure("written, MiB", last.written());
    if (last.atNanos() >= LONG_RUN_NANOS
        && last.written() >= (long) LONG_RUN_QUOTAS * sizes.quotaMebibytes()) {
      requireLevel("data directory", ResourceUse::data);
      requireLevel("memory", ResourceUse::memory);
    }
    return findings.verdict();
  }

  private void requireWithin(
      List<ResourceUse> among, String what, ToLongFunction<ResourceUse> size, long max) {
    ResourceUse peak = Collections.max(among, Comparator.comparingLong(size));
    findings.figure(what + ", MiB", size.applyAsLong(peak));
    if (size.applyAsLong(peak) > max) {
      findings.violated(
          "the %s of %s took %d MiB; %d MiB are allowed"
              .formatted(what, peak.node(), size.applyAsLong(peak), max),
          peak);
    }
  }

  private void requireLevel(String what, ToLongFunction<ResourceUse> size) {
    int split = uses.size() * 2 / 3;
    Comparator<ResourceUse> bySize = Comparator.comparingLong(size);
    ResourceUse early = Collections.max(uses.subList(0, split + 1), bySize);
    ResourceUse late = Collections.max(uses.subList(split, uses.size()), bySize);
    findings.figure(what + " before the last third, MiB", size.applyAsLong(early));
    findings.figure(what + " in the last third, MiB", size.applyAsLong(late));
    if (size.applyAsLong(late) > GROWTH_MAX * size.applyAsLong(early)) {
      findings.violated(
          "the %s does not level off: its peak grew from %d to %d MiB in the last third"
              .formatted(what, size.applyAsLong(early), size.applyAsLong(late)),
          early,
          late);
    }
  }
}
