package io.leasehold.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AddressTest {
  @ParameterizedTest
  @CsvSource({
    "host:1, host:1",
    "HTTPS://Host:1/, Host:1",
    "stack_etcd_1:2379, stack_etcd_1:2379",
    "http://tasks.stack_n1.:2379, tasks.stack_n1.:2379",
    "n1.3f4e5a:1, n1.3f4e5a:1",
    "münchen.example:1, xn--mnchen-3ya.example:1",
    "dead:2379, dead:2379",
    "http://[::1]:1, [::1]:1",
    "::1, [::1]:2379",
    "http://[2001:db8::7], [2001:db8::7]:2379",
    "[::ffff:192.0.2.7]:1, [::ffff:192.0.2.7]:1",
    "fe80::1%eth0, [fe80::1%eth0]:2379"
  })
  void hostAndPortAreFound(String text, String address) {
    assertThat(Address.parseEndpoint(text).hostAndPort()).isEqualTo(address);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "''|no port",
        "host|no port",
        "host:65536|no port",
        "host:٢٣|no port",
        ":1|names no host",
        "a:b:1|no valid host",
        "[host]:1|no valid host",
        "a..b:1|no valid host",
        "user@host:1|no valid host",
        "${HOST}:1|no valid host",
        "\"host:1\"|quotation mark",
        "a:1 b:1|with commas",
        "a:1;b:1|with commas",
        "unix://host:1|not an http URL",
        "http://host:1/v3|path",
        "http://2001:db8::7:23790|without brackets"
      })
  void aRefusalNamesItsCause(String text, String cause) {
    assertThatThrownBy(() -> Address.parseEndpoint(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(cause);
  }

  @Test
  void anyTextIsRefusedOrBecomesATargetThatParsesTheSame() {
    List<String> parts =
        List.of(
            "http://", "a", "_", "-", ".", ":", "::", "1", ":80", "[", "]", "%", "/", "ü", "\0");
    Random random = new Random(1);
    int parsed = 0;
    for (int i = 0; i < 20_000; i++) {
      StringBuilder text = new StringBuilder();
      random.ints(1 + random.nextInt(6), 0, parts.size()).forEach(at -> text.append(parts.get(at)));
      String address;
      try {
        address = Address.parseEndpoint(text.toString()).hostAndPort();
      } catch (IllegalArgumentException e) {
        assertThat(e).hasMessageMatching("(has|is|names|contains) .*");
        continue;
      }
      String path = URI.create(HostResolver.target(address)).getPath();
      assertThat(Address.parseEndpoint(path.substring(1)).hostAndPort()).isEqualTo(address);
      parsed++;
    }
    assertThat(parsed).isGreaterThan(100);
  }

  @Test
  void theBracketsOfIpv6AreNotThoseOfAList() {
    assertThat(Address.split("[::1]:1, [fe80::2]")).containsExactly("[::1]:1", "[fe80::2]");
    assertThat(Address.split("[[::1]:1 a:2]")).containsExactly("[::1]:1", "a:2");
    assertThat(Address.split("[10.0.0.1:2379]")).containsExactly("10.0.0.1:2379");
  }
}
