package io.leasehold.conformance;

import io.leasehold.harness.LoopbackCluster;
import io.leasehold.sockets.HostPort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.TestInfo;

/** Leads a suite's clients to the members: through HAProxy if the suite has the tag for that. */
final class Route implements AutoCloseable {
  static final String THROUGH_HAPROXY = "haproxy";

  private final LoadBalancer balancer;
  private final List<HostPort> addresses;

  Route(TestInfo suite, LoopbackCluster cluster, Path home) throws IOException {
    balancer =
        suite.getTags().contains(THROUGH_HAPROXY)
            ? new LoadBalancer(
                LoadBalancer.Kind.HAPROXY_HTTP,
                LoadBalancer.Balance.LEAST_CONNECTIONS,
                cluster.members(),
                home)
            : null;
    addresses =
        isDirect()
            ? cluster.members().stream().map(it -> it.machine().client()).toList()
            : List.of(balancer.grpc);
  }

  boolean isDirect() {
    return balancer == null;
  }

  String endpoints() {
    return String.join(",", addresses.stream().map(HostPort::toString).toList());
  }

  /** Returns a new network that leads this way, and that can be cut. */
  Network network() {
    return Network.to(addresses);
  }

  @Override
  public void close() {
    if (balancer != null) {
      balancer.close();
    }
  }
}
