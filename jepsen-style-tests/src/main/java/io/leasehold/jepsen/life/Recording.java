package io.leasehold.jepsen.life;

import io.leasehold.harness.Machine;
import io.leasehold.jepsen.check.Judge;
import io.leasehold.jepsen.check.Property;
import io.leasehold.jepsen.check.RunParameters;
import io.leasehold.jepsen.check.Verdict;
import io.leasehold.jepsen.client.Client;
import io.leasehold.jepsen.client.Connections;
import io.leasehold.jepsen.client.MemberReading;
import io.leasehold.jepsen.client.RunClock;
import io.leasehold.jepsen.client.WatchPlan;
import io.leasehold.jepsen.cluster.RelayNetwork;
import io.leasehold.jepsen.trace.Entry.FaultWindow;
import io.leasehold.jepsen.trace.Entry.MemberState;
import io.leasehold.jepsen.trace.Entry.Phase;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.RecordedKeyRange;
import io.leasehold.jepsen.trace.Request;
import io.leasehold.jepsen.trace.TraceReader;
import io.leasehold.jepsen.workload.CanonicalWatches;
import io.leasehold.jepsen.workload.LargeValues;
import io.leasehold.jepsen.workload.LifeCycleLoad;
import io.leasehold.jepsen.workload.Observation;
import io.leasehold.jepsen.workload.WorkloadContext;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Records one incarnation of a run with the clients of the fault runs, and applies their checkers.
 */
final class Recording implements AutoCloseable {
  /** The one kind of fault window. It delays messages, and may leave no majority. */
  private static final String OUTAGE = "PARTITION_OR_OUTAGE";

  private static final Duration POLL_INTERVAL = Duration.ofMillis(400);

  /** The longest TTL and an election timeout, which a leader change may add to a lease. */
  private static final Duration LEADER_CHANGE_MAX = Duration.ofSeconds(5);

  private final Fleet fleet;
  private final Expectations expect;
  private final Path file;
  private final RunClock clock = new RunClock();
  private final MemberReading reading;
  private final Observation seen;
  private final WorkloadContext context;

  private @Nullable CanonicalWatches watches;

  Recording(Fleet fleet, Expectations expect, Path file, long seed) throws IOException {
    this.fleet = fleet;
    this.expect = expect;
    this.file = file;
    reading = new MemberReading(clock, true, fleet::label);
    Connections connections =
        new Connections(
            fleet.machines.stream()
                .collect(Collectors.toMap(Machine::name, RelayNetwork::recordedClient)));
    seen = new Observation(file, connections, seed, reading, this::poll, POLL_INTERVAL);
    context = seen.context;
  }

  /** Reads the keys that the incarnation has inherited, and starts the clients. */
  void begin(String name, Consumer<String> notes) {
    Op inherited = readAll(fleet.members().get(0));
    context.record(new Phase(Phase.INHERITED, clock.nowNanos()));
    watches =
        new CanonicalWatches(
            context, WatchPlan.everything().from(inherited.revision() + 1), context.members());

    new LifeCycleLoad(name, () -> expect.isIdle, expect.writingTurns).begin(context);
    LargeValues.begin(context, fleet, watches, () -> expect.isIdle, notes);
  }

  private @Nullable MemberState poll(String machine, long round) {
    Member member = fleet.recorded.get(machine);
    MemberState state = member == null ? null : reading.of(member, false);
    // Other data may have taken the machine meanwhile.
    Member after = fleet.recorded.get(machine);
    return state != null && after != null && state.node().equals(reading.label().apply(after))
        ? state
        : null;
  }

  private Op readAll(Member member) {
    Client client = context.pinned(member.machine().name());
    return expect.answer(
        "a read at " + member,
        () ->
            Optional.of(context.record(client.call(Request.Range.of(RecordedKeyRange.all()))))
                .filter(Op::isOk)
                .orElseThrow());
  }

  /** Runs an action during which leases may end late. */
  void duringOutage(Runnable action) {
    long fromNanos = clock.nowNanos();
    try {
      action.run();
    } finally {
      context.record(new FaultWindow(OUTAGE, "", fromNanos, clock.nowNanos()));
    }
  }

  /** Stops the clients of a healthy cluster, lets their leases end, and reads every member. */
  void finish() {
    context.close();
    expect.leasesEnd();
    seen.poll.close();
    context.record(new Phase(Phase.FINAL, clock.nowNanos()));
    List<MemberState> states = new ArrayList<>();
    expect.await(
        Property.DETERMINISTIC_APPLY,
        () -> "the members have not applied the same entries: " + states,
        () -> reading.agree(fleet.members(), states));
    states.forEach(context::record);
    long revision =
        fleet.members().stream().mapToLong(member -> readAll(member).revision()).max().orElse(0);
    List<String> watched = fleet.members().stream().map(member -> member.machine().name()).toList();
    Map<Machine, Member> lastRetired = new HashMap<>();
    fleet.retired.forEach(former -> lastRetired.put(former.machine(), former));
    for (Member former : lastRetired.values()) {
      String machine = former.machine().name();
      if (!watched.contains(machine) && fleet.those(former::lists).isEmpty()) {
        context.record(new Phase(Phase.without(machine), clock.nowNanos()));
      }
    }
    CanonicalWatches open = Objects.requireNonNull(watches);
    expect.await(
        Property.COMPLETE_WATCHES,
        () -> "a watch has not reached revision " + revision,
        () -> open.awaitRevision(watched, revision, Duration.ZERO));
  }

  /**
   * Checks the trace, once this is closed.
   *
   * @param lateness how late a lease may end
   */
  List<Verdict> judge(Duration lateness) throws IOException {
    RunParameters parameters =
        RunParameters.defaults()
            .withLatenessNanosMax(lateness.toNanos())
            .withLeaderChangeNanosMax(LEADER_CHANGE_MAX.toNanos())
            .withQuorumLossFaults(Set.of(OUTAGE));
    // Availability is checked instead of recovery, which expects a member at every address.
    // The leader's term is checked by the bad days, which know when the members' JVM stood still.
    return Judge.judge(TraceReader.read(file), parameters).each().stream()
        .filter(verdict -> verdict.property() != Property.RECOVERY)
        .filter(verdict -> verdict.property() != Property.STABLE_LEADER)
        .toList();
  }

  @Override
  public void close() throws IOException {
    context.close();

    if (watches != null) {
      watches.close();
    }
    seen.close();
  }
}
