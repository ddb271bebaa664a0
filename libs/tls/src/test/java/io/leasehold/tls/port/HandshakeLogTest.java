package io.leasehold.tls.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.net.LogThrottle;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class HandshakeLogTest {
  private final HandshakeLog log = new HandshakeLog("client port", () -> 0);

  private boolean isLogged(String reason) {
    return log.throttleOf(reason).next() != LogThrottle.SILENT;
  }

  @Test
  void eachKindOfReasonIsLoggedOnce() {
    assertThat(isLogged("Certificate has been revoked, reason: UNSPECIFIED")).isTrue();
    assertThat(isLogged("error:100000c0:SSL routines:PEER_DID_NOT_RETURN_A_CERTIFICATE")).isTrue();
    assertThat(isLogged("the certificate's common name a is not one of [n1]")).isTrue();
    assertThat(isLogged("the certificate's common name b is not one of [n1]")).isFalse();
  }

  @Test
  void aClientThatVariesTheReasonCannotFillTheLog() {
    assertThat(IntStream.range(0, 1000).filter(i -> isLogged("reason " + i))).hasSize(33);
  }
}
