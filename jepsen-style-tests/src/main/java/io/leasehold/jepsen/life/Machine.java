package io.leasehold.jepsen.life;

import io.leasehold.harness.FreePorts;
import io.leasehold.jepsen.cluster.HostPort;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Names the ports of a machine that runs one member at a time. The member advertises the ports of
 * the {@link RelayNetwork}, and listens behind them.
 */
record Machine(String name, String host, int firstPort) {
  private static final int PORTS = 5;

  /** Returns machines on free ports. */
  static List<Machine> several(int count) {
    // Ports are unused for long times. On Linux, an address of the run's own keeps them free.
    Random random = new Random();
    String host =
        System.getProperty("os.name").equals("Linux")
            ? "127.%d.%d.1".formatted(1 + random.nextInt(250), random.nextInt(250))
            : "127.0.0.1";
    int first = FreePorts.run(count * PORTS);
    return IntStream.range(0, count)
        .mapToObj(i -> new Machine("m" + (i + 1), host, first + i * PORTS))
        .toList();
  }

  HostPort peer() {
    return new HostPort(host, firstPort);
  }

  HostPort client() {
    return new HostPort(host, firstPort + 1);
  }

  /** Open only while the machine runs a member of the history that is being recorded. */
  HostPort recordedClient() {
    return new HostPort(host, firstPort + 2);
  }

  HostPort peerListener() {
    return new HostPort(host, firstPort + 3);
  }

  HostPort clientListener() {
    return new HostPort(host, firstPort + 4);
  }
}
