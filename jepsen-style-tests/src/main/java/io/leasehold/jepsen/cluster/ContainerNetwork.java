package io.leasehold.jepsen.cluster;

import io.leasehold.harness.Compose;
import io.leasehold.harness.Machine;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Cuts a container off by taking it off the network. It returns with a new address. */
final class ContainerNetwork implements Network {
  /** Prints how many packets the kernel has not sent for lack of a route. */
  private static final String UNROUTABLE = "sed -n 2p /proc/net/snmp | cut -d ' ' -f 13";

  private final Compose compose;

  /** The members that are cut off, with their counts of such packets from before. */
  private final Map<String, Long> detached = new HashMap<>();

  private long hindered;

  ContainerNetwork(Compose compose) {
    this.compose = compose;
  }

  @Override
  public List<Machine> machines() {
    return compose.machines();
  }

  @Override
  public void cut(Set<DirectedPair> pairs, boolean refuses) {
    List<String> all = machines().stream().map(Machine::name).toList();
    String alone =
        all.stream()
            .filter(name -> DirectedPair.around(name, all).equals(pairs))
            .findFirst()
            .orElseThrow(() -> new UnsupportedOperationException("cut " + pairs));
    detached.put(alone, unroutable(alone));
    compose.detach(alone);
  }

  @Override
  public void heal() {
    detached.forEach(
        (member, before) -> {
          compose.attach(member);
          hindered += unroutable(member) - before;
        });
    detached.clear();
  }

  private long unroutable(String member) {
    return Long.parseLong(compose.execute(member, UNROUTABLE).strip());
  }

  @Override
  public long hindered() {
    return hindered;
  }
}
