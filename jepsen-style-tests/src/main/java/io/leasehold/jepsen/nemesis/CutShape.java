package io.leasehold.jepsen.nemesis;

import static java.util.stream.Collectors.toSet;

import io.leasehold.jepsen.cluster.DirectedPair;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Defines which directions a partition blocks. Members are ordered randomly or by role. */
public enum CutShape {
  /** The first members form the minority; the majority continues. */
  HALF,
  /** The first member is alone. */
  ISOLATED,
  /** The first member can receive but not send. */
  MUTE,
  /** The first member can send but not receive. */
  DEAF,
  /** Two halves that only the first member still reaches. */
  BRIDGE,
  /** Each member reaches a bare majority, and each a different one. */
  RING;

  /** Returns the blocked directions among these members. */
  public Set<DirectedPair> cuts(List<String> members) {
    String first = members.get(0);
    List<String> others = members.subList(1, members.size());
    return switch (this) {
      case HALF -> DirectedPair.apart(members, others.size() / 2);
      case ISOLATED -> DirectedPair.apart(members, 1);
      case MUTE -> others.stream().map(to -> new DirectedPair(first, to)).collect(toSet());
      case DEAF -> others.stream().map(from -> new DirectedPair(from, first)).collect(toSet());
      case BRIDGE -> DirectedPair.apart(others, others.size() / 2);
      case RING -> ring(members);
    };
  }

  private static Set<DirectedPair> ring(List<String> members) {
    int size = members.size();
    int others = size / 2;
    Set<DirectedPair> cuts = new HashSet<>();
    for (int listener = 0; listener < size; listener++) {
      for (int speaker = 0; speaker < size; speaker++) {
        int ahead = Math.floorMod(speaker - listener, size);
        // An odd number of neighbours cannot be split evenly, so each member receives from those
        // ahead of it.
        boolean isHeard =
            others % 2 == 0 ? Math.min(ahead, size - ahead) <= others / 2 : ahead <= others;
        if (!isHeard) {
          cuts.add(new DirectedPair(members.get(speaker), members.get(listener)));
        }
      }
    }
    return cuts;
  }
}
