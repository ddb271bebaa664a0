package io.leasehold.tls.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.proto.v1.HelloRequest;
import io.leasehold.raft.proto.v1.MembershipGrpc;
import io.leasehold.sockets.FreePorts;
import io.leasehold.tls.TlsException;
import io.leasehold.tls.time.SystemInstantSource;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests whether a member uses TLS or plain text after a connection has failed. */
@Timeout(120)
final class PeerTlsChoiceTest {
  private static final String NOTHING = "";
  private static final String TLS_ALERT = "15030300020228";
  private static final String HTTP2_SETTINGS = "000000040000000000";

  private enum Mode {
    TLS,
    PLAIN_TEXT
  }

  @TempDir Path home;

  /** Has one thread, so that a connection has ended before the next one begins. */
  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

  private PeerAddress address;
  private ServerSocket peer;
  private PeerTls member;

  @BeforeEach
  void listen() throws IOException {
    address = new PeerAddress("127.0.0.1", FreePorts.run(1));
    peer = new ServerSocket(address.port(), 1, InetAddress.getLoopbackAddress());
  }

  @AfterEach
  void close() throws IOException {
    member.close();
    peer.close();
    assertThat(loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly(60_000))
        .isTrue();
  }

  @Test
  void interruptedOrRejectedHandshakeDoesNotLeadToPlainText() throws Exception {
    configure(Mode.TLS, true);
    assertThat(connectAndReceive(NOTHING)).isEqualTo(Mode.TLS);
    assertThat(connectAndReceive(TLS_ALERT)).isEqualTo(Mode.TLS);
    assertThat(connectAndReceive(NOTHING)).isEqualTo(Mode.TLS);
  }

  @Test
  void tlsIsTriedAgainOnceAConnectionInPlainTextHasEnded() throws Exception {
    configure(Mode.TLS, true);
    assertThat(connectAndReceive(HTTP2_SETTINGS)).isEqualTo(Mode.TLS);
    assertThat(connectAndReceive(HTTP2_SETTINGS)).isEqualTo(Mode.PLAIN_TEXT);
    assertThat(connectAndReceive(HTTP2_SETTINGS)).isEqualTo(Mode.TLS);
    assertThat(connectAndReceive(NOTHING)).isEqualTo(Mode.PLAIN_TEXT);
    assertThat(connectAndReceive(NOTHING)).isEqualTo(Mode.TLS);
  }

  @Test
  void tlsIsTriedAgainOnceTheOtherMemberWasDown() throws Exception {
    configure(Mode.TLS, true);
    assertThat(connectAndReceive(HTTP2_SETTINGS)).isEqualTo(Mode.TLS);

    peer.close();
    ManagedChannel channel = openChannel();
    assertThatThrownBy(hello(channel)::get).hasRootCauseInstanceOf(ConnectException.class);
    close(channel);
    peer = new ServerSocket(address.port(), 1, InetAddress.getLoopbackAddress());

    assertThat(connectAndReceive(NOTHING)).isEqualTo(Mode.TLS);
  }

  @Test
  void memberWithAnHttpUrlReturnsToPlainTextIfTlsFailsToo() throws Exception {
    configure(Mode.PLAIN_TEXT, true);
    assertThat(connectAndReceive(NOTHING)).isEqualTo(Mode.PLAIN_TEXT);
    assertThat(connectAndReceive(TLS_ALERT)).isEqualTo(Mode.TLS);
    assertThat(connectAndReceive(NOTHING)).isEqualTo(Mode.PLAIN_TEXT);
  }

  @Test
  void plainTextIsNeverUsedAfterTheMigration() throws Exception {
    configure(Mode.TLS, false);
    assertThat(connectAndReceive(HTTP2_SETTINGS)).isEqualTo(Mode.TLS);
    assertThat(connectAndReceive(NOTHING)).isEqualTo(Mode.TLS);
  }

  private void configure(Mode mode, boolean isMigrating) throws TlsException {
    TlsPort port =
        new TlsPort(
            "peer",
            new TestFiles(home).settings(),
            isMigrating,
            Set.of(),
            new SystemInstantSource(),
            System::nanoTime);
    member = new PeerTls(port, mode == Mode.TLS);
  }

  /** Lets the member call a peer that answers and hangs up, and returns the mode it used. */
  private Mode connectAndReceive(String answerInHex) throws Exception {
    ManagedChannel channel = openChannel();
    try {
      Future<?> call = hello(channel);
      try (Socket connection = peer.accept()) {
        int firstByte = connection.getInputStream().read();
        connection.getOutputStream().write(HexFormat.of().parseHex(answerInHex));
        connection.shutdownOutput();
        assertThatThrownBy(call::get).hasCauseInstanceOf(StatusRuntimeException.class);
        return firstByte == 0x16 ? Mode.TLS : Mode.PLAIN_TEXT;
      }
    } finally {
      close(channel);
    }
  }

  private ManagedChannel openChannel() {
    return NettyChannelBuilder.forAddress(address.host(), address.port(), member.toward(address))
        .eventLoopGroup(loop)
        .channelType(NioSocketChannel.class)
        .disableRetry()
        .build();
  }

  private static Future<?> hello(ManagedChannel channel) {
    return MembershipGrpc.newFutureStub(channel).hello(HelloRequest.getDefaultInstance());
  }

  private static void close(ManagedChannel channel) throws InterruptedException {
    assertThat(channel.shutdownNow().awaitTermination(1, TimeUnit.MINUTES)).isTrue();
  }
}
