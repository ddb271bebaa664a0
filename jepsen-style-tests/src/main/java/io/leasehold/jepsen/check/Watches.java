package io.leasehold.jepsen.check;

import io.leasehold.jepsen.trace.Entry.FaultWindow;
import io.leasehold.jepsen.trace.Entry.Phase;
import io.leasehold.jepsen.trace.Entry.WatchAnswer;
import io.leasehold.jepsen.trace.Entry.WatchClosed;
import io.leasehold.jepsen.trace.Entry.WatchOpened;
import io.leasehold.jepsen.trace.Event;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.RecordedKeyValue;
import io.leasehold.jepsen.trace.Request;
import io.leasehold.jepsen.trace.Sizes;
import io.leasehold.jepsen.trace.Trace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks that every watch delivers all requested events from its start revision, in order and
 * exactly once. Each revision comes in one response, with correct previous and new values. Progress
 * is reported only after all its events were delivered. A watch is cancelled for compaction only if
 * its start revision was compacted.
 */
final class Watches implements Checker {

  @Override
  public Verdict check(Evidence evidence, RunParameters parameters) {
    Trace trace = evidence.trace();
    List<WatchOpened> streams = trace.all(WatchOpened.class);
    if (streams.isEmpty()) {
      return Verdict.notApplicable(Property.COMPLETE_WATCHES, "no client opened a watch");
    }
    Findings findings = new Findings(Property.COMPLETE_WATCHES);
    evidence.log().conflicts().forEach(findings::violated);
    if (!evidence.log().incompleteness().isEmpty()) {
      findings.unknown(evidence.log().incompleteness());
      return findings.verdict();
    }
    Map<Long, List<WatchAnswer>> answers = new HashMap<>();
    for (WatchAnswer answer : trace.all(WatchAnswer.class)) {
      answers.computeIfAbsent(answer.stream(), stream -> new ArrayList<>()).add(answer);
    }
    Map<Long, WatchClosed> closed = new HashMap<>();
    trace.all(WatchClosed.class).forEach(each -> closed.put(each.stream(), each));
    Truth truth = new Truth(evidence, parameters);
    long events = 0;
    for (WatchOpened opened : streams) {
      Stream stream = new Stream(opened, truth, findings);
      List<WatchAnswer> told = answers.getOrDefault(opened.stream(), List.of());
      stream.judge(told, closed.get(opened.stream()));
      events += told.stream().mapToLong(answer -> answer.events().size()).sum();
    }
    findings.figure("watches", streams.size());
    findings.figure("events", events);
    return findings.verdict();
  }

  /** The actual events, and which of them a watch must have delivered. */
  private static final class Truth {
    private final List<Event> events = new ArrayList<>();
    private final Map<Long, Integer> firstOfRevision = new HashMap<>();
    private final CanonicalLog log;
    private final Trace trace;
    private final RunParameters parameters;
    private final long lastFaultNanos;
    private final long compacted;

    Truth(Evidence evidence, RunParameters parameters) {
      this.log = evidence.log();
      this.trace = evidence.trace();
      this.parameters = parameters;
      this.lastFaultNanos = trace.faults().stream().mapToLong(FaultWindow::toNanos).max().orElse(0);
      // Members compact by themselves when large values fill their quota.
      long highest = trace.all(Sizes.class).isEmpty() ? 0 : log.last();
      for (Op op : trace.ops()) {
        if (op.mayHaveHappened() && op.request() instanceof Request.Compact compact) {
          highest = Math.max(highest, compact.revision());
        }
      }
      this.compacted = highest;
      KeyModel model = log.startingKeys();
      for (CanonicalLog.Change change : log.changes()) {
        firstOfRevision.put(change.revision(), events.size());
        for (Event event : change.events()) {
          events.add(new Event(event.type(), event.now(), model.get(event.key())));
        }
        model.apply(change.events());
      }
    }

    int indexOf(long revision) {
      return revision > log.last()
          ? events.size()
          : firstOfRevision.getOrDefault(Math.max(revision, log.first()), 0);
    }

    /**
     * Whether a watch that ended then must have delivered this revision. Allows time for a
     * returning member to catch up and for a new watch to be served. A removed member that cannot
     * reach the cluster runs on without receiving events.
     */
    boolean wasDue(long revision, WatchOpened opened, long closedNanos) {
      long until = closedNanos - parameters.watchLagNanosMax();
      boolean hasRecovered =
          lastFaultNanos == 0 || lastFaultNanos + parameters.recoveryNanosMax() <= closedNanos;
      return hasRecovered
          && lastFaultNanos <= until
          && opened.atNanos() <= until
          && trace.begin(Phase.without(opened.node())).isEmpty()
          && log.firstSeenNanos(revision) <= until;
    }
  }

  /** Follows one watch through what happened. */
  private static final class Stream {
    private final WatchOpened opened;
    private final Truth truth;
    private final Findings findings;
    private int next;
    private long told;
    private long header;

    Stream(WatchOpened opened, Truth truth, Findings findings) {
      this.opened = opened;
      this.truth = truth;
      this.findings = findings;
      this.next = truth.indexOf(opened.firstRevision());
    }

    void judge(List<WatchAnswer> answers, @Nullable WatchClosed closed) {
      for (WatchAnswer answer : answers) {
        if (!judge(answer)) {
          // One mistake makes all that follows look wrong.
          return;
        }
      }
      Event missing = nextWanted();
      long closedNanos = closed == null ? truth.trace.endNanos() : closed.atNanos();
      if (closed != null && closed.compactRevision() > 0) {
        judgeCompaction(closed);
      } else if (missing != null && truth.wasDue(missing.revision(), opened, closedNanos)) {
        findings.violated(
            "%s never told of revision %d".formatted(name(), missing.revision()), opened, closed);
      }
    }

    private void judgeCompaction(WatchClosed closed) {
      if (closed.compactRevision() > truth.compacted) {
        findings.violated(
            "%s was cancelled for a compaction at %d, which nobody asked for"
                .formatted(name(), closed.compactRevision()),
            opened,
            closed);
      } else if (Math.max(opened.firstRevision(), told + 1) >= closed.compactRevision()) {
        findings.violated(
            "%s was cancelled for a compaction at %d, though it needed nothing before %d"
                .formatted(
                    name(), closed.compactRevision(), Math.max(opened.firstRevision(), told + 1)),
            opened,
            closed);
      }
    }

    private boolean judge(WatchAnswer answer) {
      if (answer.revision() < header) {
        return wrong("goes back from header revision " + header, answer);
      }
      header = answer.revision();
      for (Event event : answer.events()) {
        if (event.revision() > truth.log.last()) {
          findings.unknown("the canonical log ends at revision " + truth.log.last());
          return false;
        }
        if (!judge(event, answer)) {
          return false;
        }
      }
      Event wanted = nextWanted();
      if (wanted != null && wanted.revision() == told && !answer.isProgress()) {
        return wrong("tells of revision " + told + " in parts", answer);
      }
      if (wanted != null && wanted.revision() <= answer.revision() && answer.isProgress()) {
        return wrong(
            "says that all was told up to %d, without %d"
                .formatted(answer.revision(), wanted.revision()),
            answer);
      }
      return true;
    }

    private boolean judge(Event event, WatchAnswer answer) {
      if (event.revision() > answer.revision()) {
        return wrong("tells of a revision that its header has not reached", answer);
      }
      Event wanted = nextWanted();
      if (wanted == null || !sameButBefore(wanted, event)) {
        return wrong(mistake(event, wanted), answer);
      }
      next++;
      told = event.revision();
      RecordedKeyValue before = event.before();
      boolean mayLackIt = !opened.previous() || event.revision() - 1 < truth.compacted;
      boolean right =
          before == null
              ? mayLackIt || wanted.before() == null
              : opened.previous() && before.equals(wanted.before());
      return right || wrong("shows " + before + " before " + wanted, answer);
    }

    private String mistake(Event event, @Nullable Event wanted) {
      if (!opened.wants(event)) {
        return "tells of " + event + ", which it did not ask for";
      }
      if (event.revision() < opened.firstRevision()) {
        return "tells of revision " + event.revision() + ", before its start";
      }
      if (wanted == null || event.revision() < wanted.revision()) {
        return "tells of " + event + " again, or too late, or of what never happened";
      }
      if (event.revision() > wanted.revision()) {
        return "leaves out revision " + wanted.revision();
      }
      return "tells of " + event + " where " + wanted + " happened";
    }

    private static boolean sameButBefore(Event one, Event other) {
      return one.type() == other.type() && one.now().equals(other.now());
    }

    private @Nullable Event nextWanted() {
      while (next < truth.events.size() && !opened.wants(truth.events.get(next))) {
        next++;
      }
      return next < truth.events.size() ? truth.events.get(next) : null;
    }

    private boolean wrong(String mistake, WatchAnswer answer) {
      findings.violated(name() + " " + mistake, opened, answer);
      return false;
    }

    private String name() {
      return "watch " + opened.stream() + " on " + opened.node();
    }
  }
}
