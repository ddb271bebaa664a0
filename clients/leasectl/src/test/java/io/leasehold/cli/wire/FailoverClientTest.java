package io.leasehold.cli.wire;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.cli.time.Clocks;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FailoverClientTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Every pause lasts the whole timeout, as on an overloaded machine. */
  private static final class Oversleeping implements Clocks {
    private long nanos;

    @Override
    public long nanoTime() {
      return nanos;
    }

    @Override
    public long wallMillis() {
      return 0;
    }

    @Override
    public void pause(Duration most) {
      nanos += TIMEOUT.toNanos();
    }
  }

  @Test
  void retryWithoutTimeLeftReportsWhyTheAttemptBeforeItFailed() throws IOException {
    String endpoint;
    try (ServerSocket closed = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      endpoint = "127.0.0.1:" + closed.getLocalPort();
    }
    WireSettings settings = new WireSettings(List.of(endpoint), null, TIMEOUT, TIMEOUT, null);
    try (FailoverClient client = new FailoverClient(settings, new Oversleeping())) {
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
