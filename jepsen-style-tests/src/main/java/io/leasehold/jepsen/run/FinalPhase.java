package io.leasehold.jepsen.run;

import io.leasehold.harness.Conditions;
import io.leasehold.harness.MetricsPage;
import io.leasehold.jepsen.client.Client;
import io.leasehold.jepsen.client.MemberReading;
import io.leasehold.jepsen.client.PaddedValues;
import io.leasehold.jepsen.client.RunClock;
import io.leasehold.jepsen.cluster.FaultCluster;
import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Entry.Counter;
import io.leasehold.jepsen.trace.Entry.Demand;
import io.leasehold.jepsen.trace.Entry.MemberState;
import io.leasehold.jepsen.trace.Entry.Phase;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Op.Result;
import io.leasehold.jepsen.trace.RecordedKeyRange;
import io.leasehold.jepsen.trace.Request;
import io.leasehold.jepsen.trace.Sizes;
import io.leasehold.jepsen.workload.CanonicalWatches;
import io.leasehold.jepsen.workload.WorkloadContext;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Finishes a fault run after all faults are healed. Every member must serve again; then clients
 * stop, their leases expire, and each member's final state is read.
 */
final class FinalPhase {
  /** Time that leader changes and a slow machine may add to the last lease's lifetime. */
  private static final Duration DRAIN_MARGIN = Duration.ofSeconds(30);

  private static final Duration AGREEMENT_MAX = Duration.ofSeconds(20);
  private static final Duration WATCHES_MAX = Duration.ofSeconds(15);
  private static final Duration READ_MAX = Duration.ofSeconds(20);
  private static final long AGAIN_MILLIS = 500;
  private static final int ATTEMPTS_MAX = 4;

  /** Counters that show whether the run exercised what it was meant to. */
  private static final List<String> COUNTED =
      List.of(
          "leasehold_fenced_off_total",
          "leasehold_checkpoints_total",
          "leasehold_stall_seconds_total",
          "leasehold_raft_snapshot_index",
          "leasehold_engine_snapshots_loaded");

  private final FaultCluster cluster;
  private final WorkloadContext context;
  private final MemberReading reading;
  private final RunClock clock;

  FinalPhase(FaultCluster cluster, WorkloadContext context, MemberReading reading, RunClock clock) {
    this.cluster = cluster;
    this.context = context;
    this.reading = reading;
    this.clock = clock;
  }

  /**
   * Writes to each member until it serves, while clients still act. Call it as soon as the last
   * fault is over: recovery is timed by a member's first write, and clients may have left it.
   */
  void awaitService(Duration max) {
    for (String member : context.members()) {
      Client client = context.pinned(member);
      Conditions.until(
          max,
          () ->
              context
                  .record(
                      client.call(
                          new Request.Put(
                              "recovery/" + member, "at " + clock.nowNanos(), 0, false)))
                  .isOk());
    }
  }

  /** A cluster that large values have filled must free space by itself. */
  void demandRoom(Duration max) {
    Sizes sizes = cluster.sizes();
    if (sizes != null) {
      context.members().forEach(member -> demandRoom(member, sizes, max));
    }
  }

  private void demandRoom(String member, Sizes sizes, Duration max) {
    Client client = context.pinned(member);
    boolean hasRoom =
        Conditions.until(
            max,
            () -> {
              String value = PaddedValues.name("at" + clock.nowNanos(), sizes.valueBytes());
              return context.record(client.call(new Request.Grant(0, 2))).isOk()
                  && context
                      .record(client.call(new Request.Put("large/0", value, 0, false)))
                      .isOk();
            });
    context.record(
        new Demand(
            member + " accepts a grant and a large value at the end", hasRoom, clock.nowNanos()));
  }

  /**
   * Waits until only the long-lived leases remain.
   *
   * @param longestTtl longest TTL of the other leases
   */
  void drain(Duration longestTtl) {
    Client client = context.movingOn(0);
    Conditions.until(
        longestTtl.plus(DRAIN_MARGIN),
        () -> {
          Op op = context.record(client.call(context.listOfLeases()));
          boolean isDrained =
              op.answer() instanceof Answer.Leases leases
                  && context.lasting().containsAll(leases.ids());
          if (!isDrained) {
            Conditions.letPass(Duration.ofMillis(AGAIN_MILLIS));
          }
          return isDrained;
        });
  }

  /** Reads what is there from each member. */
  void read(CanonicalWatches watches) {
    context.record(new Phase(Phase.FINAL, clock.nowNanos()));
    long revision = readStates();
    for (String member : context.members()) {
      Client client = context.pinned(member);
      ask(client, Request.Range.of(RecordedKeyRange.all()));
      ask(client, new Request.Range(RecordedKeyRange.all(), 0, true, 0, false, Request.Order.KEY));
      ask(client, context.listOfLeases());
      for (long lease : new TreeSet<>(context.lasting())) {
        ask(client, new Request.TimeToLive(lease, true));
      }
      readCounters(member);
    }
    for (String member : watches.watchRemainingMembers()) {
      boolean isComplete = watches.awaitRevision(List.of(member), revision, WATCHES_MAX);
      context.record(
          new Demand(
              member + " delivers all past events at the end", isComplete, clock.nowNanos()));
    }
    watches.awaitRevision(context.members(), revision, WATCHES_MAX);
  }

  /** Polls until all members are at the same index, and records the last reading. */
  private long readStates() {
    List<MemberState> states = new ArrayList<>();
    Conditions.until(AGREEMENT_MAX, () -> reading.agree(cluster.regulars(), states));
    states.forEach(context::record);
    return states.stream().mapToLong(MemberState::revision).max().orElse(0);
  }

  private void ask(Client client, Request request) {
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      Op op = context.record(client.call(request, READ_MAX));
      if (op.result() != Result.INFO) {
        return;
      }
    }
  }

  private void readCounters(String member) {
    String page;
    try {
      page = MetricsPage.text(cluster.member(member));
    } catch (IOException e) {
      // A run that requires these counters reports them as missing.
      return;
    }
    for (String line : page.split("\n", -1)) {
      for (String name : COUNTED) {
        if (line.startsWith(name + " ") || line.startsWith(name + "{")) {
          double value = Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1));
          context.record(new Counter(name, member, Math.round(value)));
        }
      }
    }
  }
}
