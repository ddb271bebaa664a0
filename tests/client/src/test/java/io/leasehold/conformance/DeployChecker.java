package io.leasehold.conformance;

import io.leasehold.conformance.DeployJournal.Event;
import io.leasehold.conformance.DeployJournal.Kind;
import io.leasehold.conformance.DeployRound.Fault;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Checks the journal of one shop against the rules by which work stops. */
final class DeployChecker {
  private final List<Event> events;
  private final Set<String> findings = new LinkedHashSet<>();

  private record Run(String instance, String job, String name) {
    static Run of(Event event) {
      return new Run(event.instance(), event.subject(), event.detail());
    }

    @Override
    public String toString() {
      return job + " " + name + " of " + instance;
    }
  }

  private DeployChecker(List<Event> events) {
    this.events = events;
  }

  static List<String> findings(List<Event> events) {
    DeployChecker checker = new DeployChecker(events);
    checker.checkOverlaps();
    checker.checkRecords();
    checker.checkPayments();
    checker.checkDeposits();
    checker.checkProgress();
    checker.checkExits();
    checker.checkOutages();
    // A run that ends early for a finding is incomplete anyway.
    if (checker.findings.isEmpty()) {
      checker.checkCoverage();
    }
    return List.copyOf(checker.findings);
  }

  /** A pause excuses only the paused instance, and only until the end of its round. */
  private void checkOverlaps() {
    Map<String, Long> newestTokens = new HashMap<>();
    Set<String> paused = new HashSet<>();
    for (Event event : events) {
      if (injects(event, Fault.PAUSE)) {
        paused.add(event.instance());
      } else if (event.kind() == Kind.WAITED) {
        paused.clear();
      } else if (event.kind() == Kind.WORKED) {
        long token = Long.parseLong(event.detail());
        long newest = newestTokens.merge(event.subject(), token, Math::max);
        if (token < newest && !paused.contains(event.instance())) {
          findings.add(
              "overlap: %s worked under %s with token %d after its successor"
                  .formatted(event.instance(), event.subject(), token));
        }
      }
    }
  }

  private void checkRecords() {
    Map<List<String>, Run> current = new HashMap<>();
    Set<Run> finished = new HashSet<>();
    Set<Run> spared = new HashSet<>();
    for (Event event : events) {
      List<String> job = List.of(event.instance(), event.subject());
      if (event.kind() == Kind.BEGAN) {
        current.put(job, Run.of(event));
        finished.remove(Run.of(event));
      } else if (event.kind() == Kind.FINISHED) {
        finished.add(Run.of(event));
      } else if (event.kind() == Kind.SPARED) {
        spared.add(current.get(job));
      }
    }
    List<Run> recorded = all(Kind.RECORDED).stream().map(Run::of).toList();
    recorded.stream()
        .filter(run -> !finished.contains(run))
        .forEach(run -> findings.add("recorded but unfinished: " + run));
    spared.stream()
        .filter(run -> !recorded.contains(run))
        .forEach(run -> findings.add("not recorded, though no stop may reach it: " + run));
  }

  private void checkPayments() {
    Set<String> paid = new HashSet<>();
    for (Event payment : all(Kind.PAID)) {
      if (!paid.add(payment.detail())) {
        findings.add("paid twice: " + payment.detail());
      }
    }
    for (Event record : all(Kind.RECORDED)) {
      if (record.subject().equals("payout") && !paid.contains(record.detail())) {
        findings.add("recorded but unpaid: " + Run.of(record));
      }
    }
  }

  /** Without a fence, a pause between the last check and the commit can still lose a deposit. */
  private void checkDeposits() {
    long excused = 0;
    boolean wasPaused = false;
    for (Event event : events) {
      wasPaused |= injects(event, Fault.PAUSE);
      if (event.kind() == Kind.COUNTED) {
        long lost = Long.parseLong(event.detail()) - Long.parseLong(event.subject());
        if (lost != excused && !wasPaused) {
          findings.add(
              "lost update: a balance of %s after %s deposits"
                  .formatted(event.subject(), event.detail()));
        }
        excused = lost;
        wasPaused = false;
      }
    }
  }

  private void checkProgress() {
    List<Event> finished = new ArrayList<>();
    for (Event event : events) {
      if (event.kind() == Kind.HEALED) {
        finished.clear();
      } else if (event.kind() == Kind.FINISHED) {
        finished.add(event);
      } else if (event.kind() == Kind.WAITED) {
        stalledWork(finished).forEach(work -> findings.add("not resumed: " + work));
      }
    }
  }

  /** Returns the work that has not finished twice. The first may have begun before the fault. */
  static List<String> stalledWork(List<Event> finished) {
    return Stream.of("order", "payout")
        .filter(work -> finished.stream().filter(it -> it.subject().equals(work)).count() < 2)
        .toList();
  }

  private void checkExits() {
    Set<String> stopped = new HashSet<>();
    for (Event event : events) {
      if (injects(event, Fault.STOP) || injects(event, Fault.EXIT)) {
        stopped.add(event.instance());
      } else if (event.kind() == Kind.EXITED && !stopped.remove(event.instance())) {
        findings.add("crashed: " + event.instance());
      } else if (event.kind() == Kind.HEALED || event.kind() == Kind.WAITED) {
        stopped.forEach(instance -> findings.add("did not exit: " + instance));
      }
    }
  }

  /** An instance that is cut off can finish its current work, but gets no further lock or run. */
  private void checkOutages() {
    Map<String, Set<String>> finishedWhileCut = new HashMap<>();
    for (Event event : events) {
      Set<String> finished = finishedWhileCut.get(event.instance());
      if (injects(event, Fault.OUTAGE)) {
        finishedWhileCut.put(event.instance(), new HashSet<>());
      } else if (event.kind() == Kind.HEALED) {
        finishedWhileCut.clear();
      } else if (event.kind() == Kind.FINISHED
          && finished != null
          && !finished.add(event.subject())) {
        findings.add("worked through an outage: " + event.instance());
      }
    }
  }

  private void checkCoverage() {
    for (Fault fault : Fault.values()) {
      if (events.stream().noneMatch(event -> injects(event, fault))) {
        findings.add("not exercised: " + fault);
      }
    }
    for (Kind kind : List.of(Kind.RECORDED, Kind.PAID, Kind.HEALED, Kind.WAITED)) {
      if (all(kind).isEmpty()) {
        findings.add("not exercised: " + kind);
      }
    }
    boolean hasDeposited =
        all(Kind.WORKED).stream().anyMatch(event -> event.subject().equals("account"));
    if (hasDeposited && all(Kind.COUNTED).stream().allMatch(event -> event.subject().equals("0"))) {
      findings.add("not exercised: a deposit that commits");
    }
    long leaders =
        all(Kind.WORKED).stream()
            .filter(event -> event.subject().equals("leader"))
            .map(Event::instance)
            .distinct()
            .count();
    if (leaders < 2) {
      findings.add("not exercised: a change of the leader");
    }
  }

  private List<Event> all(Kind kind) {
    return events.stream().filter(event -> event.kind() == kind).toList();
  }

  private static boolean injects(Event event, Fault fault) {
    return event.kind() == Kind.INJECTED && event.subject().equals(fault.name());
  }
}
