package io.leasehold.cli.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class EndpointListTest {
  @ParameterizedTest
  @CsvSource({
    "host:1, host, 1",
    "https://host:1/, host, 1",
    "[::1]:2479, [::1], 2479",
    "http://[::1]:2479, [::1], 2479",
    "HTTP://[::1]:2479, [::1], 2479",
    "::1, [::1], 2379",
    "[::1], [::1], 2379",
    "http://[2001:db8::7], [2001:db8::7], 2379",
    "fe80::1%eth0, [fe80::1%eth0], 2379"
  })
  void hostAndPortAreFound(String endpoint, String host, int port) {
    assertThat(EndpointList.parse(endpoint)).containsExactly(endpoint);
    assertThat(EndpointList.host(endpoint)).isEqualTo(host);
    assertThat(EndpointList.port(endpoint)).hasValue(port);
    assertThat(EndpointList.address(endpoint)).isEqualTo(host + ":" + port);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "host", ":1", "host:x", "a:b:1", "[host]:1", "host:1,"})
  void invalidEndpointsAreRejected(String endpoints) {
    assertThatThrownBy(() -> EndpointList.parse(endpoints))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("--endpoints ");
  }

  @Test
  void theTargetIsAUri() {
    assertThat(EndpointList.target("http://[::1]:1")).isEqualTo("dns:///%5B::1%5D:1");
    assertThat(EndpointList.target("host:1")).isEqualTo("dns:///host:1");
  }
}
