package io.leasehold.jepsen.cluster;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Identifies one direction of traffic: what {@code from} sends to {@code to}. */
public record DirectedPair(String from, String to) {
  public DirectedPair {
    if (from.equals(to)) {
      throw new IllegalArgumentException("a member cannot be cut off from itself: " + from);
    }
  }

  /** Returns the directions between the first few members and the rest, both ways. */
  public static Set<DirectedPair> apart(List<String> members, int first) {
    Set<DirectedPair> cuts = new HashSet<>();
    for (String one : members.subList(0, first)) {
      for (String other : members.subList(first, members.size())) {
        cuts.add(new DirectedPair(one, other));
        cuts.add(new DirectedPair(other, one));
      }
    }
    return cuts;
  }

  /** Returns the directions between one member and all others, both ways. */
  public static Set<DirectedPair> around(String member, List<String> members) {
    return apart(Stream.concat(Stream.of(member), members.stream()).distinct().toList(), 1);
  }

  @Override
  public String toString() {
    return from + ">" + to;
  }
}
