package io.leasehold.tls.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.proto.v1.HelloRequest;
import io.leasehold.raft.proto.v1.MembershipGrpc;
import io.leasehold.tls.TlsException;
import io.leasehold.tls.time.SystemInstantSource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Set;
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
  private ServerSocket peer;
  private PeerTls member;

  @BeforeEach
  void listen() throws IOException {
    peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  }

  @AfterEach
  void close() throws IOException {
    member.close();
    peer.close();
  }

  @Test
  void interruptedOrRejectedHandshakeDoesNotLeadToPlainText() throws Exception {
    configure(Mode.TLS, true);
    assertThat(connectAndReceive(NOTHING)).isEqualTo(Mode.TLS);
    assertThat(connectAndReceive(TLS_ALERT)).isEqualTo(Mode.TLS);
    assertThat(connectAndReceive(NOTHING)).isEqualTo(Mode.TLS);
  }

  @Test
  void plainTextIsUsedFromAPlainTextAnswerUntilItIsRefused() throws Exception {
    configure(Mode.TLS, true);
    assertThat(connectAndReceive(HTTP2_SETTINGS)).isEqualTo(Mode.TLS);
    assertThat(connectAndReceive(HTTP2_SETTINGS)).isEqualTo(Mode.PLAIN_TEXT);
    assertThat(connectAndReceive(NOTHING)).isEqualTo(Mode.PLAIN_TEXT);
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
  private Mode connectAndReceive(String answerInHex) throws IOException {
    PeerAddress address = new PeerAddress("127.0.0.1", peer.getLocalPort());
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(address.host(), address.port(), member.toward(address))
            .disableRetry()
            .build();
    try {
      var call = MembershipGrpc.newFutureStub(channel).hello(HelloRequest.getDefaultInstance());
      try (Socket connection = peer.accept()) {
        int firstByte = connection.getInputStream().read();
        connection.getOutputStream().write(HexFormat.of().parseHex(answerInHex));
        connection.shutdownOutput();
        assertThatThrownBy(call::get).hasCauseInstanceOf(StatusRuntimeException.class);
        return firstByte == 0x16 ? Mode.TLS : Mode.PLAIN_TEXT;
      }
    } finally {
      channel.shutdownNow();
    }
  }
}
