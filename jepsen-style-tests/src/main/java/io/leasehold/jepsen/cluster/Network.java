package io.leasehold.jepsen.cluster;

import io.leasehold.harness.Machine;
import java.util.List;
import java.util.Set;

/**
 * Connects the machines of a cluster, and cuts or degrades the links between them. It refuses the
 * faults that are not among the cluster's capabilities.
 */
public interface Network extends AutoCloseable {
  List<Machine> machines();

  /** Returns the command prefix that runs a member on a machine, counted from 0. */
  default List<String> commandPrefix(int machine) {
    return List.of();
  }

  /** Cuts directions between machines, silently or, if the network can, by refusing connections. */
  default void cut(Set<DirectedPair> pairs, boolean refuses) {
    throw new UnsupportedOperationException("cut");
  }

  /** Applies a link quality to the traffic of some machines with their peers. */
  default void degrade(Set<String> machines, LinkQuality link) {
    throw new UnsupportedOperationException("degrade");
  }

  /** Returns how many packets or connections all faults have affected so far. */
  default long hindered() {
    return 0;
  }

  /** Ends all faults. */
  default void heal() {}

  @Override
  default void close() {}
}
