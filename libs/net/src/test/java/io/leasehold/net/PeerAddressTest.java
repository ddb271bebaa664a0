package io.leasehold.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerAddressTest {
  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1:2380", "n1.example:1", "[::1]:2380", "[fe80::1%eth0]:65535"})
  void addressRoundTripsThroughTextAndUrl(String text) {
    PeerAddress address = PeerAddress.parse(text);
    assertThat(address).hasToString(text);
    assertThat(address.host()).doesNotContain("[", "]");
    assertThat(PeerAddress.ofUrl(address.url())).isEqualTo(address);
  }

  @Test
  void anIpv6AddressMayComeWithItsBrackets() {
    assertThat(new PeerAddress("[::1]", 1)).isEqualTo(new PeerAddress("::1", 1));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "host", "host:", "host:port", ":1", "host:0", "host:65536"})
  void invalidAddressIsRejected(String text) {
    assertThatThrownBy(() -> PeerAddress.parse(text)).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> PeerAddress.ofUrl("http://" + text))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
