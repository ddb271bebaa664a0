package io.leasehold.jepsen.nemesis;

import io.leasehold.harness.Conditions;
import io.leasehold.harness.Machine;
import io.leasehold.harness.MemberProcess;
import io.leasehold.jepsen.cluster.DirectedPair;
import io.leasehold.jepsen.cluster.LinkQuality;
import io.leasehold.jepsen.cluster.Neighbours;
import io.leasehold.jepsen.cluster.Network;
import io.leasehold.jepsen.cluster.RelayNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Cuts, degrades and misdirects the links between members. */
final class NetworkFaults {
  private static final int BYTES_MAX = 20_000;
  private static final Duration START_MAX = Duration.ofSeconds(30);

  private NetworkFaults() {}

  /** Cuts a member off from all machines, also those that get a member later. */
  static void isolate(Fault fault) {
    List<String> all = fault.cluster.network().machines().stream().map(Machine::name).toList();
    cut(fault, DirectedPair.around(machines(fault.hit).get(0), all));
  }

  static void partition(Fault fault, CutShape shape) {
    List<MemberProcess> order = new ArrayList<>(fault.cluster.members());
    order.removeAll(fault.cluster.spares());
    order.removeAll(fault.hit);
    Collections.shuffle(order, fault.random);
    // Followers exchange no messages, so a leader as the bridge would notice nothing.
    order.addAll(shape == CutShape.BRIDGE && !order.isEmpty() ? 1 : 0, fault.hit);
    fault.note("in the order " + order);
    cut(
        fault,
        shape == CutShape.HALF
            ? DirectedPair.apart(machines(order), fault.hit.size())
            : shape.cuts(machines(order)));
  }

  private static void cut(Fault fault, Set<DirectedPair> pairs) {
    boolean refuses =
        fault.random.nextInt(5) < 2 && fault.cluster.network() instanceof RelayNetwork;
    fault.note(refuses ? "refusing connections" : "silently");
    network(fault).cut(pairs, refuses);
  }

  static void losePackets(Fault fault) {
    degrade(fault, LinkQuality.losing(fault.random.nextInt(10, 31)));
  }

  static void limitBandwidth(Fault fault) {
    degrade(fault, LinkQuality.slow(fault.random.nextInt(250, 2001)));
  }

  /** Leaves links between 40 % and 150 % of the bandwidth that the large values need. */
  static void narrow(Fault fault) {
    degrade(fault, LinkQuality.slow(fault.random.nextInt(16_000, 60_001)));
  }

  static void delay(Fault fault) {
    degrade(fault, LinkQuality.delayed(fault.drawMillis(5, 10), fault.drawMillis(0, 5)));
  }

  private static void degrade(Fault fault, LinkQuality link) {
    fault.note(link.toString());
    network(fault).degrade(Set.copyOf(machines(fault.hit)), link);
  }

  static void cutAfterBytes(Fault fault) {
    int bytes = fault.random.nextInt(BYTES_MAX);
    fault.note(bytes + " bytes");
    relays(fault).cutAfter(fault.hit.get(0).machine(), bytes);
  }

  /** Restarts members while the name of each leads to the next. */
  static void rotateNames(Fault fault) {
    RelayNetwork relays = relays(fault);
    fault.hit.forEach(MemberProcess::kill);
    for (int i = 0; i < fault.hit.size(); i++) {
      Machine next = fault.hit.get((i + 1) % fault.hit.size()).machine();
      relays.misdirect(fault.hit.get(i).machine(), next.peerListener());
    }
    startAndLinger(fault);
  }

  /** Restarts a member whose name leads nowhere yet. */
  static void withholdName(Fault fault) {
    fault.hit.forEach(MemberProcess::kill);
    String late = machines(fault.hit).get(0);
    List<String> order =
        Stream.concat(Stream.of(late), machines(List.copyOf(fault.cluster.members())).stream())
            .distinct()
            .toList();
    relays(fault).cut(CutShape.DEAF.cuts(order), true);
    startAndLinger(fault);
  }

  /**
   * Lets the fault last from when its victims listen, since a start can take longer than the fault.
   */
  private static void startAndLinger(Fault fault) {
    fault.hit.forEach(MemberProcess::start);
    fault.hit.forEach(member -> Conditions.until(START_MAX, () -> member.status().hasHeader()));
    Conditions.letPass(fault.length);
  }

  /**
   * Lets the name of a member lead to the added member of a second cluster, then to an initial
   * member.
   */
  static void meetNeighbours(Fault fault) {
    Neighbours neighbours = new Neighbours();
    fault.onHeal(neighbours::close);
    neighbours.startBeside(fault.cluster);
    fault.onHeal(neighbours::assertAllRun);
    RelayNetwork relays = relays(fault);
    List<MemberProcess> all = neighbours.members();
    for (MemberProcess theirs : List.of(all.get(all.size() - 1), all.get(0))) {
      relays.misdirect(fault.hit.get(0).machine(), theirs.machine().peerListener());
      Conditions.letPass(fault.cluster.electionTimeout().multipliedBy(4));
    }
  }

  /** Returns the network, which the fault must affect, and will heal. */
  private static Network network(Fault fault) {
    Network network = fault.cluster.network();
    fault.happensIfGrows(network::hindered);
    fault.onHeal(network::heal);
    return network;
  }

  private static RelayNetwork relays(Fault fault) {
    return (RelayNetwork) network(fault);
  }

  private static List<String> machines(List<MemberProcess> members) {
    return members.stream().map(member -> member.machine().name()).toList();
  }
}
