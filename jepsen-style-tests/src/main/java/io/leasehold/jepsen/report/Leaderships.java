package io.leasehold.jepsen.report;

import static io.leasehold.jepsen.report.Picture.seconds;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.leasehold.jepsen.report.Picture.Bar;
import io.leasehold.jepsen.trace.Entry.MemberState;
import io.leasehold.jepsen.trace.Trace;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/** Plots each member's self-reported role and term in the report of a fault run. */
final class Leaderships {
  private static final String FOLLOWER = "follower";

  /** A gap this long means that the member did not respond; it is polled five times a second. */
  private static final double SILENCE_SECONDS = 0.8;

  private Leaderships() {}

  /** Returns a bar for each time in which a member reported the same role and term. */
  static List<Bar> ofEachMember(Trace trace) {
    List<Bar> bars = new ArrayList<>();
    int members = 0;
    for (List<MemberState> states :
        trace.memberStates().stream()
            .collect(groupingBy(MemberState::node, TreeMap::new, toList()))
            .values()) {
      String colour = "member-" + members++ % 5;
      Bar last = null;
      for (MemberState state : states) {
        double at = seconds(state.atNanos());
        String role = state.leader() ? " leads term " : " follows in term ";
        String words = state.node() + role + state.term();
        boolean goesOn = last != null && at - last.to() <= SILENCE_SECONDS;
        if (last != null && goesOn) {
          last = bar(last.lane(), last.from(), at, last.kind(), last.words());
          bars.set(bars.size() - 1, last);
        }
        if (last == null || !goesOn || !last.words().equals(words)) {
          last = bar(state.node(), at, at, state.leader() ? colour : FOLLOWER, words);
          bars.add(last);
        }
      }
    }
    return bars;
  }

  /** Returns the leaders' bars alone, all in one lane. */
  static List<Bar> ofLeaders(Trace trace) {
    return ofEachMember(trace).stream()
        .filter(bar -> !bar.kind().equals(FOLLOWER))
        .map(bar -> bar("leader", bar.from(), bar.to(), bar.kind(), bar.words()))
        .sorted(Comparator.comparingDouble(Bar::from))
        .toList();
  }

  private static Bar bar(String lane, double from, double to, String kind, String words) {
    return new Bar(lane, from, to, kind, words, 3, null, null);
  }
}
