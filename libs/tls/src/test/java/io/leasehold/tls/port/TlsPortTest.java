package io.leasehold.tls.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.stub.StreamObserver;
import io.leasehold.raft.proto.v1.HelloReply;
import io.leasehold.raft.proto.v1.HelloRequest;
import io.leasehold.raft.proto.v1.MembershipGrpc;
import io.leasehold.tls.CertificateAuthority;
import io.leasehold.tls.CertificateSpec;
import io.leasehold.tls.CertificateSpec.Usage;
import io.leasehold.tls.Credentials;
import io.leasehold.tls.PemText;
import io.leasehold.tls.TlsException;
import io.leasehold.tls.TlsSettings;
import io.leasehold.tls.time.SystemInstantSource;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which clients can reach a gRPC server on a TLS port. */
@Timeout(120)
final class TlsPortTest {
  private static final String NO_RESPONSE = "nobody";
  private static final long CALL_SECONDS = 10;

  @TempDir Path home;
  private final AtomicReference<String> caller = new AtomicReference<>("");
  private final Semaphore openCalls = new Semaphore(0);
  private volatile Duration clockAhead = Duration.ZERO;
  private TestFiles files;
  private TlsPort port;
  private Server server;

  @BeforeEach
  void makeFiles() {
    files = new TestFiles(home);
  }

  private void serve(TlsSettings settings, boolean takesPlainText)
      throws IOException, TlsException {
    port =
        new TlsPort(
            "test",
            settings,
            takesPlainText,
            Set.of(),
            () -> new SystemInstantSource().instant().plus(clockAhead),
            System::nanoTime);
    server =
        NettyServerBuilder.forAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                new PeerTls(port, true).forServer())
            .intercept(new Noting())
            .addService(new Greeter())
            .build()
            .start();
  }

  @AfterEach
  void stop() {
    if (server != null) {
      server.shutdownNow();
      port.close();
    }
  }

  /** Notes as whom each call comes. */
  private final class Noting implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      ClientCertificate certificate = ClientCertificate.of(call.getAttributes());
      caller.set(certificate == null ? NO_RESPONSE : certificate.commonName());
      return next.startCall(call, headers);
    }
  }

  /** Answers a request without a cluster ID, and keeps any other call open. */
  private final class Greeter extends MembershipGrpc.MembershipImplBase {
    @Override
    public void hello(HelloRequest request, StreamObserver<HelloReply> answers) {
      if (request.getClusterId() == 0) {
        answers.onNext(HelloReply.getDefaultInstance());
        answers.onCompleted();
      } else {
        openCalls.release();
      }
    }
  }

  private ManagedChannel connect(@Nullable Credentials credentials, CertificateAuthority trusted)
      throws SSLException {
    SslContextBuilder tls = GrpcSslContexts.forClient().trustManager(trusted.own().certificate());
    if (credentials != null) {
      tls.keyManager(credentials.key(), credentials.chain());
    }
    return NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
        .sslContext(tls.build())
        .build();
  }

  private static void call(ManagedChannel channel) {
    HelloReply unused =
        MembershipGrpc.newBlockingStub(channel)
            .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
            .hello(HelloRequest.getDefaultInstance());
  }

  /** Connects, makes a call, and returns the client identity that the server saw. */
  private String callAs(@Nullable Credentials credentials, CertificateAuthority trusted)
      throws SSLException {
    ManagedChannel channel = connect(credentials, trusted);
    try {
      call(channel);
      return caller.get();
    } finally {
      channel.shutdownNow();
    }
  }

  /** Returns a call that the server has received, and never ends. */
  private Future<HelloReply> openCall(ManagedChannel channel) throws InterruptedException {
    Future<HelloReply> call =
        MembershipGrpc.newFutureStub(channel)
            .hello(HelloRequest.newBuilder().setClusterId(1).build());
    assertThat(openCalls.tryAcquire(CALL_SECONDS, TimeUnit.SECONDS)).isTrue();
    return call;
  }

  private static void assertCutOff(Future<HelloReply> call) {
    assertThatThrownBy(() -> call.get(CALL_SECONDS, TimeUnit.SECONDS))
        .hasMessageContaining("UNAVAILABLE");
  }

  private void lookTwice() {
    port.check();
    port.check();
  }

  @Test
  void clientIsIdentifiedByItsCertificate() throws Exception {
    serve(files.settings(), false);
    assertThat(callAs(files.issue("web", Usage.CLIENT), files.authority())).isEqualTo("web");
    assertThatThrownBy(() -> callAs(null, files.authority()))
        .isInstanceOf(StatusRuntimeException.class);
    CertificateAuthority trusted = files.authority();
    files.changeAuthority();
    Credentials stranger = files.issue("web", Usage.CLIENT);
    assertThatThrownBy(() -> callAs(stranger, trusted)).isInstanceOf(StatusRuntimeException.class);
    assertThat(port.handshakes()).isGreaterThanOrEqualTo(1);
    assertThat(port.handshakesInProgress()).isZero();
  }

  @Test
  void clientIsAnonymousWhenNoCertificateIsRequested() throws Exception {
    serve(files.settings().withoutClientCertificates(), false);
    assertThat(callAs(null, files.authority())).isEqualTo(NO_RESPONSE);
  }

  @Test
  void theAuthorityIsReplacedWithoutARestart() throws Exception {
    serve(files.settings(), false);
    CertificateAuthority former = files.authority();
    Credentials formerClient = files.issue("old", Usage.CLIENT);
    ManagedChannel open = connect(formerClient, former);
    call(open);

    files.changeAuthority();
    CertificateAuthority next = files.authority();
    Credentials nextClient = files.issue("new", Usage.CLIENT);
    files.trust(former, next);
    lookTwice();
    // BoringSSL names the new authority too, or this client would show nothing.
    assertThat(callAs(nextClient, former)).isEqualTo("new");
    assertThat(callAs(formerClient, former)).isEqualTo("old");

    files.renew("renewed");
    files.trust(next);
    lookTwice();
    assertThat(callAs(nextClient, next)).isEqualTo("new");
    assertThatThrownBy(() -> callAs(formerClient, next)).isInstanceOf(StatusRuntimeException.class);
    assertThat(port.reloads()).isEqualTo(2);

    // What was open stays open.
    call(open);
    assertThat(caller.get()).isEqualTo("old");
    open.shutdownNow();
  }

  @Test
  void invalidReloadedFilesAreRejectedAndTheOldOnesKept() throws Exception {
    serve(files.settings(), false);
    Credentials client = files.issue("web", Usage.CLIENT);
    files.write("key.pem", "half a key");
    lookTwice();
    lookTwice();
    assertThat(port.refusedReloads()).isEqualTo(1);
    assertThat(port.reloads()).isZero();
    assertThat(callAs(client, files.authority())).isEqualTo("web");
    // A pair is whole again: the next look takes it.
    files.renew("renewed");
    lookTwice();
    assertThat(port.reloads()).isEqualTo(1);
    assertThat(callAs(client, files.authority())).isEqualTo("web");
  }

  @Test
  void revokedClientLosesItsOpenConnection() throws Exception {
    serve(files.settings(), false);
    Credentials revoked = files.issue("web", Usage.CLIENT);
    Credentials other = files.issue("web", Usage.CLIENT);
    ManagedChannel of = connect(revoked, files.authority());
    ManagedChannel beside = connect(other, files.authority());
    Future<HelloReply> open = openCall(of);
    call(beside);
    assertThat(port.handshakes()).isEqualTo(2);
    files.revoke(revoked);
    lookTwice();
    assertCutOff(open);
    assertThatThrownBy(() -> call(of)).isInstanceOf(StatusRuntimeException.class);
    call(beside);
    assertThat(port.handshakes()).as("the other connection is the same").isEqualTo(2);
    of.shutdownNow();
    beside.shutdownNow();
  }

  @Test
  void clientLosesItsOpenConnectionWhenItsCertificateExpires() throws Exception {
    serve(files.settings(), false);
    Credentials lasting =
        files
            .authority()
            .issue(
                new CertificateSpec(
                    "web", List.of(), Usage.CLIENT, Instant.EPOCH, Duration.ofDays(36_500)));
    ManagedChannel of = connect(files.issue("web", Usage.CLIENT), files.authority());
    ManagedChannel beside = connect(lasting, files.authority());
    Future<HelloReply> open = openCall(of);
    call(beside);
    clockAhead = Duration.ofDays(2);
    assertCutOff(open);
    call(beside);
    assertThat(port.handshakes()).as("the other connection is the same").isEqualTo(2);
    of.shutdownNow();
    beside.shutdownNow();
  }

  /** Only the port's clock is ahead, so the handshake passes, as that of a resumed session does. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void expiredCertificateThatPassesTheHandshakeIsNotServed(boolean isPeer) throws Exception {
    serve(isPeer ? files.peerSettings(List.of(), List.of()) : files.settings(), false);
    clockAhead = Duration.ofDays(2);
    assertThatThrownBy(() -> callAs(files.issue("n2", Usage.MEMBER), files.authority()))
        .hasMessageContaining("UNAVAILABLE");
    assertThat(caller.get()).isEmpty();
  }

  @Test
  void closedConnectionIsLoggedWithTheSubjectOfItsCertificate() {
    var presented = SecuredConnections.Presented.of(files.issue("web", Usage.CLIENT).chain());
    assertThat(presented.describe(presented.chain().get(0)))
        .contains("CN=web")
        .doesNotContain("test CA");
  }

  @Test
  void peerPortWithoutAnAllowListRefusesCertificatesOfClients() throws Exception {
    serve(files.peerSettings(List.of(), List.of()), false);
    assertThat(callAs(files.issue("n2", Usage.MEMBER), files.authority())).isEqualTo("n2");
    assertThatThrownBy(() -> callAs(files.issue("web", Usage.CLIENT), files.authority()))
        .isInstanceOf(StatusRuntimeException.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void allowListAdmitsAPeerWhoseCertificateCannotServe(boolean isByHost) throws Exception {
    List<String> list = List.of("n2");
    serve(files.peerSettings(isByHost ? List.of() : list, isByHost ? list : List.of()), false);
    Credentials outgoing =
        files
            .authority()
            .issue(
                new CertificateSpec(
                    "n2", list, Usage.CLIENT, Instant.EPOCH, Duration.ofDays(36_500)));
    assertThat(callAs(outgoing, files.authority())).isEqualTo("n2");
  }

  @Test
  void ownCertificateThatPeersWouldRefuseIsNeitherLoadedNorStartedWith() throws Exception {
    TlsSettings unlisted = files.peerSettings(List.of(), List.of());
    serve(unlisted, false);
    PemText.write(files.issue("n1", Usage.CLIENT), files.file("cert.pem"), files.file("key.pem"));
    lookTwice();
    assertThat(port.refusedReloads()).isEqualTo(1);
    assertThat(TlsPort.problems(unlisted))
        .singleElement()
        .asString()
        .contains("cert.pem", "--peer-cert-allowed-cn");
    assertThat(TlsPort.problems(files.peerSettings(List.of("n1"), List.of()))).isEmpty();
  }

  @Test
  void plainTextClientIsAskedToUseTls() throws Exception {
    serve(files.settings(), false);
    assertThat(answerTo("GET /metrics HTTP/1.1\r\n\r\n"))
        .startsWith("HTTP/1.1 400 ")
        .contains("use https://");
    assertThat(answerTo("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")).isEmpty();
  }

  private String answerTo(String sent) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.getPort())) {
      socket.getOutputStream().write(sent.getBytes(StandardCharsets.US_ASCII));
      InputStream in = socket.getInputStream();
      return new String(in.readAllBytes(), StandardCharsets.US_ASCII);
    }
  }

  @Test
  void portMayAcceptBothTlsAndPlaintext() throws Exception {
    serve(files.settings(), true);
    assertThat(callAs(files.issue("web", Usage.CLIENT), files.authority())).isEqualTo("web");
    ManagedChannel plain =
        NettyChannelBuilder.forAddress("127.0.0.1", server.getPort()).usePlaintext().build();
    call(plain);
    assertThat(caller.get()).isEqualTo(NO_RESPONSE);
    assertThat(port.plainTextConnections()).isEqualTo(1);
    plain.shutdownNow();
    assertThat(plain.awaitTermination(CALL_SECONDS, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void settingsThatCannotWorkAreNamed() {
    TlsSettings good = files.settings();
    TlsSettings wrong =
        new TlsSettings(
            good.files(),
            false,
            true,
            List.of(),
            List.of(),
            List.of("TLS_NULL_WITH_NULL_NULL"),
            good.versions(),
            null);
    assertThatThrownBy(() -> serve(wrong, false))
        .isInstanceOf(TlsException.class)
        .hasMessageStartingWith("unknown cipher suite TLS_NULL_WITH_NULL_NULL");
    files.write("ca.pem", "nothing");
    assertThatThrownBy(() -> serve(good, false))
        .hasMessage("no certificate in " + home.resolve("ca.pem") + "; check the path");
  }
}
