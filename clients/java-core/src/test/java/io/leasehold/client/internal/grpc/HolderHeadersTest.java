package io.leasehold.client.internal.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class HolderHeadersTest {
  private static String header(HolderHeaders headers, String name) {
    return headers.metadata().get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
  }

  @Test
  void processHostAndServiceAreNamed() {
    HolderHeaders headers =
        HolderHeaders.of("größe, 1", Map.of("HOSTNAME", "web-3", "OTEL_SERVICE_NAME", "a=b"));
    assertThat(header(headers, "leasehold-name")).isEqualTo("gr%C3%B6%C3%9Fe%2C%201");
    assertThat(header(headers, "leasehold-labels"))
        .isEqualTo("host=web-3,process=" + ProcessHandle.current().pid() + ",service=a%3Db");
  }

  @Test
  void aClientWithoutANameSendsNone() {
    assertThat(header(HolderHeaders.of("", Map.of("HOSTNAME", "web-3")), "leasehold-name"))
        .isNull();
  }
}
