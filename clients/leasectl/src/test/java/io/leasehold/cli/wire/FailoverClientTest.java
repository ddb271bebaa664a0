package io.leasehold.cli.wire;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.RangeRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FailoverClientTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  @Test
  void aTimeoutReportsWhyTheAttemptsFailed() throws IOException {
    String endpoint;
    try (ServerSocket closed = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      endpoint = "127.0.0.1:" + closed.getLocalPort();
    }
    WireSettings settings = new WireSettings(List.of(endpoint), null, TIMEOUT, TIMEOUT, null);
    try (FailoverClient client = new FailoverClient(settings)) {
      assertThatThrownBy(
              () ->
                  client.call(
                      KVGrpc.getRangeMethod(),
                      RangeRequest.getDefaultInstance(),
                      FailoverClient.Repeat.SAFE))
          .hasMessageEndingWith(endpoint + ": Connection refused");
    }
  }
}
