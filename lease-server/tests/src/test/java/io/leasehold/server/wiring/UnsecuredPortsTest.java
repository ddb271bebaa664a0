package io.leasehold.server.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.server.config.ConfigurationException;
import io.leasehold.server.config.ServerConfig;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class UnsecuredPortsTest {
  private static final String EVERYTHING = " can read and change everything";

  private static String warning(boolean checksPermissions, String... settings)
      throws ConfigurationException {
    return UnsecuredPorts.warning(ServerConfig.of(List.of(settings), Map.of()), checksPermissions);
  }

  @Test
  void loopbackPortsCauseNoWarning() throws Exception {
    assertThat(warning(false)).isEmpty();
    assertThat(
            warning(
                false,
                "--listen-client-urls",
                "http://127.0.0.1:1,http://[::1]:1",
                "--listen-peer-urls",
                "http://127.0.0.2:2"))
        .isEmpty();
  }

  @Test
  void portsThatRequireNoCertificateCountAsOpen() throws Exception {
    String[] settings = {
      "--listen-client-urls",
      "http://10.0.0.7:1,https://10.0.0.7:3",
      "--listen-peer-urls",
      "https://10.0.0.7:2",
      "--auto-tls",
      "--peer-auto-tls"
    };
    assertThat(warning(false, settings))
        .isEqualTo(
            "anyone who can reach http://10.0.0.7:1, https://10.0.0.7:3, https://10.0.0.7:2"
                + EVERYTHING);
    assertThat(warning(true, settings))
        .isEqualTo(
            "anyone who can reach https://10.0.0.7:2"
                + EVERYTHING
                + "; anyone who intercepts traffic to http://10.0.0.7:1 can steal users' tokens");
  }

  @Test
  void mutualTlsClosesAPort() throws Exception {
    String[] settings = {
      "--listen-client-urls", "https://10.0.0.7:1",
      "--cert-file", "c.pem",
      "--key-file", "c.key",
      "--trusted-ca-file", "ca.pem",
      "--listen-peer-urls", "https://10.0.0.7:2",
      "--peer-cert-file", "c.pem",
      "--peer-key-file", "c.key",
      "--peer-trusted-ca-file", "ca.pem"
    };
    assertThat(warning(false, settings)).isEmpty();
  }
}
