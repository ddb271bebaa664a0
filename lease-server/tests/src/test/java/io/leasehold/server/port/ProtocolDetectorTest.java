package io.leasehold.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Attributes;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.leasehold.net.LogThrottle;
import io.leasehold.server.http.HttpExchange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ProtocolDetectorTest {
  private static final Attributes.Key<String> NAME = Attributes.Key.create("name");

  @Test
  void clientHandshakeDetailsAreAttachedToItsRequests() {
    List<Attributes> clients = new ArrayList<>();
    ProtocolDetector detector =
        new ProtocolDetector(
            List.of(new ChannelInboundHandlerAdapter()),
            exchange -> {
              clients.add(exchange.client());
              return HttpExchange.SKIPS_BODY;
            },
            new LogThrottle(System::nanoTime));
    EmbeddedChannel channel = new EmbeddedChannel(detector);
    channel
        .pipeline()
        .fireUserEventTriggered(
            InternalProtocolNegotiationEvent.withAttributes(
                InternalProtocolNegotiationEvent.getDefault(),
                Attributes.newBuilder().set(NAME, "patroni").build()));
    channel.writeInbound(
        Unpooled.copiedBuffer("GET / HTTP/1.1\r\n\r\n", StandardCharsets.US_ASCII));
    assertThat(clients).extracting(client -> client.get(NAME)).containsExactly("patroni");
    channel.unsafe().close(channel.unsafe().voidPromise());
  }
}
