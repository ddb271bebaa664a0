package io.leasehold.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpHeaders;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import org.junit.jupiter.api.Test;

final class CallMetadataTest {
  private static String value(Metadata metadata, String name) {
    return metadata.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
  }

  @Test
  void authorizationHoldsTheTokenOfGrpc() {
    HttpHeaders headers = new DefaultHttpHeaders().set("Authorization", "abc.12");
    assertThat(value(CallMetadata.of(headers), "token")).isEqualTo("abc.12");
    headers.set("Grpc-Metadata-Token", "other");
    assertThat(value(CallMetadata.of(headers), "token")).isEqualTo("other");
  }

  @Test
  void onlyTextsThatAreMeantForGrpcArePassedOn() {
    HttpHeaders headers =
        new DefaultHttpHeaders()
            .set("Accept", "*/*")
            .set("GRPC-METADATA-HasLeader", "true")
            .set("Grpc-Metadata-a!b", "no name")
            .set("Grpc-Metadata-", "no name")
            .set("Grpc-Metadata-trace-bin", "AAAA");
    Metadata metadata = CallMetadata.of(headers);
    assertThat(metadata.keys()).containsExactly("hasleader");
    assertThat(value(metadata, "hasleader")).isEqualTo("true");
  }
}
