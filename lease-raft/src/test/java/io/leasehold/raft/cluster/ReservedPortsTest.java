package io.leasehold.raft.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class ReservedPortsTest {
  @Test
  void portWithoutAListenerIsNotGivenToAnotherCluster() throws IOException {
    try (ReservedPorts one = new ReservedPorts();
        ReservedPorts other = new ReservedPorts()) {
      int port = one.next();

      assertThat(other.firstFrom(port)).isGreaterThan(port);
    }
  }
}
