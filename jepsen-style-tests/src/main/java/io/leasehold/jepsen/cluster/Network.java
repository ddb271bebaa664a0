package io.leasehold.jepsen.cluster;

import java.util.List;
import java.util.Set;

/** Assigns addresses to the members of a fault run, and cuts or degrades the links between them. */
interface Network extends AutoCloseable {
  /** Returns the addresses of a member, counted from 0. */
  Places places(int member);

  /** Returns the command prefix that runs a member in its network. */
  List<String> commandPrefix(int member);

  /** Returns the network faults that it can inject. */
  Set<Capability> capabilities();

  /** Cuts exactly these directions in one step. */
  void cut(Set<DirectedPair> pairs);

  long packetsCut();

  /**
   * Applies the link quality to traffic between these members and the rest; other traffic flows
   * normally.
   */
  void degrade(Set<String> members, LinkQuality link);

  /** Returns how many packets were lost, slowed down or delayed by links so far. */
  long packetsDegraded();

  @Override
  void close();

  /** Where one member listens. */
  record Places(HostPort client, HostPort peer, HostPort metrics) {}
}
