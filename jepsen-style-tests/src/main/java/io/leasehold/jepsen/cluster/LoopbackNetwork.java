package io.leasehold.jepsen.cluster;

import io.leasehold.harness.FreePorts;
import java.util.List;
import java.util.Set;

/** Connects members over loopback. Needs no root and supports no partitions. */
final class LoopbackNetwork implements Network {
  private static final int PORTS_PER_MEMBER = 3;

  private final int firstPort;

  LoopbackNetwork(int size) {
    firstPort = FreePorts.run(size * PORTS_PER_MEMBER);
  }

  @Override
  public Places places(int member) {
    int port = firstPort + member * PORTS_PER_MEMBER;
    return new Places(at(port), at(port + 1), at(port + 2));
  }

  private static HostPort at(int port) {
    return new HostPort("127.0.0.1", port);
  }

  @Override
  public List<String> commandPrefix(int member) {
    return List.of();
  }

  @Override
  public Set<Capability> capabilities() {
    return Set.of();
  }

  @Override
  public void cut(Set<DirectedPair> pairs) {
    throw new UnsupportedOperationException("members on loopback cannot be cut off");
  }

  @Override
  public long packetsCut() {
    return 0;
  }

  @Override
  public void degrade(Set<String> members, LinkQuality link) {
    throw new UnsupportedOperationException("packets on loopback cannot be hindered");
  }

  @Override
  public long packetsDegraded() {
    return 0;
  }

  @Override
  public void close() {}
}
