package io.leasehold.harness;

import io.leasehold.sockets.FreePorts;
import io.leasehold.sockets.HostPort;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Holds the addresses of a machine that runs one member at a time. The listeners differ from the
 * advertised addresses only behind a relay.
 */
public record Machine(
    String name,
    HostPort client,
    HostPort peer,
    HostPort metrics,
    HostPort clientListener,
    HostPort peerListener) {
  /** Returns a machine with the ports for clients, peers and metrics in a row. */
  public static Machine at(String name, String host, int clientPort) {
    HostPort client = new HostPort(host, clientPort);
    HostPort peer = new HostPort(host, clientPort + 1);
    return new Machine(name, client, peer, new HostPort(host, clientPort + 2), client, peer);
  }

  /** Returns machines named n1, n2 and so on, on free ports of one address. */
  public static List<Machine> onFreePorts(String host, int count) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(i -> at("n" + i, host, FreePorts.run(3)))
        .toList();
  }
}
