package io.leasehold.client.internal.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.etcdserverpb.AuthGrpc;
import io.leasehold.api.etcdserverpb.AuthenticateRequest;
import io.leasehold.api.etcdserverpb.AuthenticateResponse;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.PutResponse;
import io.leasehold.api.etcdserverpb.WatchGrpc;
import io.leasehold.client.Bytes;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.RefusedException;
import io.leasehold.client.UnavailableException;
import io.leasehold.client.Watcher;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a client with a user name and password sends to a member that checks tokens. */
@Timeout(60)
final class LoginTest {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> TTL =
      Metadata.Key.of("leasehold-token-ttl-ms", Metadata.ASCII_STRING_MARSHALLER);
  private static final Bytes KEY = Bytes.of("k");

  private final AtomicInteger logins = new AtomicInteger();
  private final List<String> tokens = new CopyOnWriteArrayList<>();
  private volatile boolean isEnabled = true;
  private volatile String accepted = "right";
  private volatile String good = "";
  private volatile @Nullable String ttlMillis;

  /** What is said of requests without a token. */
  private volatile String refusal = "etcdserver: user name is empty";

  @AutoClose("shutdownNow")
  private Server server;

  /** Takes the accepted password, and issues a token that replaces the one before. */
  private final class Users extends AuthGrpc.AuthImplBase {
    @Override
    public void authenticate(
        AuthenticateRequest request, StreamObserver<AuthenticateResponse> observer) {
      int number = logins.incrementAndGet();
      if (!isEnabled) {
        observer.onError(
            Status.FAILED_PRECONDITION
                .withDescription("etcdserver: authentication is not enabled")
                .asRuntimeException());
        return;
      }
      if (!request.getPassword().equals(accepted)) {
        observer.onError(
            Status.INVALID_ARGUMENT
                .withDescription("etcdserver: authentication failed, invalid user ID or password")
                .asRuntimeException());
        return;
      }
      good = request.getName() + number;
      observer.onNext(AuthenticateResponse.newBuilder().setToken(good).build());
      observer.onCompleted();
    }
  }

  private static final class Keys extends KVGrpc.KVImplBase {
    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> observer) {
      observer.onNext(PutResponse.getDefaultInstance());
      observer.onCompleted();
    }
  }

  /** Refuses what etcd refuses: no token, and one that is not good any more. */
  private final class Checks implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
      if (AuthGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
        return next.startCall(new WithTtl<>(call), metadata);
      }
      String token = metadata.get(TOKEN);
      tokens.add(String.valueOf(token));
      if (WatchGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
        return next.startCall(call, metadata);
      }
      Status why = null;
      if (isEnabled && token == null) {
        why = Status.INVALID_ARGUMENT.withDescription(refusal);
      } else if (isEnabled && !good.equals(token)) {
        why = Status.UNAUTHENTICATED.withDescription("etcdserver: invalid auth token");
      }
      if (why != null) {
        call.close(why, new Metadata());
        return new ServerCall.Listener<>() {};
      }
      return next.startCall(call, metadata);
    }
  }

  private final class WithTtl<Q, A> extends SimpleForwardingServerCall<Q, A> {
    WithTtl(ServerCall<Q, A> call) {
      super(call);
    }

    @Override
    public void sendHeaders(Metadata headers) {
      String told = ttlMillis;
      if (told != null) {
        headers.put(TTL, told);
      }
      super.sendHeaders(headers);
    }
  }

  @BeforeEach
  void start() throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Users())
            .addService(new Keys())
            .addService(new FakeWatches(this::refusalOfWatchers))
            .intercept(new Checks())
            .build()
            .start();
  }

  private String refusalOfWatchers() {
    String token = tokens.get(tokens.size() - 1);
    if (!isEnabled || token.equals(good)) {
      return "";
    }
    return token.equals("null")
        ? "etcdserver: user name is empty"
        : "etcdserver: invalid auth token";
  }

  private LeaseClient client(String password) {
    return builder().user("ann", password).build();
  }

  private LeaseClient.Builder builder() {
    return LeaseClient.builder("127.0.0.1:" + server.getPort());
  }

  private void changePassword(String password) {
    accepted = password;
    good = "void";
  }

  private static void put(LeaseClient client) {
    long unused = client.keys().put(KEY, KEY, 0);
  }

  @Test
  void oneLoginServesAllRequests() {
    try (LeaseClient client = client("right")) {
      put(client);
      put(client);
    }
    assertThat(tokens).containsExactly("ann1", "ann1");
    assertThat(logins).hasValue(1);
  }

  @Test
  void invalidTokenIsReplacedTransparently() {
    try (LeaseClient client = client("right")) {
      put(client);
      good = "another";
      put(client);
    }
    assertThat(tokens).containsExactly("ann1", "ann1", "ann2");
  }

  @Test
  void aTokenIsRenewedBeforeItRunsOut() {
    ttlMillis = "0";
    try (LeaseClient client = client("right")) {
      put(client);
      assertThat(logins).hasValue(1);
      while (logins.get() == 1) {
        put(client);
      }
    }
  }

  @Test
  void aWrongPasswordIsRefusedAtOnce() {
    try (LeaseClient client = client("wrong")) {
      assertThatThrownBy(() -> put(client))
          .isInstanceOf(RefusedException.class)
          .hasMessage("etcdserver: authentication failed, invalid user ID or password");
    }
    assertThat(logins).hasValue(1);
    assertThat(tokens).isEmpty();
  }

  @Test
  void eachLoginReadsThePasswordFileWithoutOneLineBreak(@TempDir Path home) throws IOException {
    Path file = Files.writeString(home.resolve("password"), "right\r\n");
    try (LeaseClient client = builder().user("ann", file).build()) {
      put(client);
      Files.writeString(file, " süß\n\n");
      changePassword(" süß\n");
      put(client);
    }
    assertThat(tokens).containsExactly("ann1", "ann1", "ann2");
  }

  @Test
  void missingPasswordFileFailsTheFirstLoginWithItsCause(@TempDir Path home) {
    try (LeaseClient client = builder().user("ann", home.resolve("absent")).build()) {
      assertThatThrownBy(() -> put(client))
          .isInstanceOf(RefusedException.class)
          .hasMessageContaining("no password for user ann: cannot read " + home.resolve("absent"))
          .hasRootCauseInstanceOf(NoSuchFileException.class);
    }
  }

  @Test
  void wrongPasswordOfAFunctionFailsTheFirstLogin() {
    try (LeaseClient client = builder().user("ann", () -> "wrong").build()) {
      assertThatThrownBy(() -> put(client)).isInstanceOf(RefusedException.class);
    }
    assertThat(logins).hasValue(1);
  }

  @Test
  void laterLoginOutlastsAFailingFunctionAndAnOutdatedPassword() {
    AtomicInteger reads = new AtomicInteger();
    Set<String> threads = ConcurrentHashMap.newKeySet();
    Supplier<String> password =
        () -> {
          threads.add(Thread.currentThread().getName());
          return switch (reads.incrementAndGet()) {
            case 2 -> throw new IllegalStateException("the vault is sealed");
            case 1, 3, 4 -> "right";
            default -> "next";
          };
        };
    try (LeaseClient client = builder().user("ann", password).build()) {
      put(client);
      changePassword("next");
      put(client);
    }
    assertThat(reads).hasValue(5);
    assertThat(threads)
        .as("a slow function must not delay renewals")
        .allMatch(name -> name.contains("-lookup"));
  }

  /** A member would block the user after ten, and then refuse the right password too. */
  @Test
  void refusedPasswordIsSeldomSentAgain() {
    AtomicInteger reads = new AtomicInteger();
    Supplier<String> password = () -> reads.incrementAndGet() <= 8 ? "right" : "next";
    try (LeaseClient client = builder().user("ann", password).build()) {
      put(client);
      changePassword("next");
      put(client);
    }
    assertThat(logins).hasValueLessThan(7);
  }

  @Test
  void requestThatTimesOutDuringARotationNamesTheCause() {
    try (LeaseClient client =
        builder().user("ann", () -> "right").requestTimeout(Duration.ofSeconds(2)).build()) {
      put(client);
      changePassword("next");
      assertThatThrownBy(() -> put(client))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining("cannot log in again yet: etcdserver: authentication failed");
    }
  }

  @Test
  void newWatchLogsInOnceAuthIsEnabled() {
    isEnabled = false;
    try (LeaseClient client = client("right")) {
      put(client);
      isEnabled = true;
      Watcher watcher = client.watches().watch(KeyRange.of(KEY), 0, event -> {});
      assertThat(tokens).containsExactly("null", "null", "ann2");
      watcher.close();
    }
  }

  @Test
  void watchWithAVoidTokenLogsInAgain() {
    try (LeaseClient client = client("right")) {
      put(client);
      changePassword("right");
      Watcher watcher = client.watches().watch(KeyRange.of(KEY), 0, event -> {});
      assertThat(tokens).containsExactly("ann1", "ann1", "ann2");
      watcher.close();
    }
  }

  @Test
  void permissionDeniedWithoutATokenIsRetriedAfterLogin() {
    isEnabled = false;
    try (LeaseClient client = client("right")) {
      put(client);
      isEnabled = true;
      refusal = "etcdserver: permission denied";
      put(client);
    }
    assertThat(tokens).containsExactly("null", "null", "ann2");
  }

  @Test
  void requestsCarryNoTokenUntilAuthIsEnabled() {
    isEnabled = false;
    try (LeaseClient client = client("right")) {
      put(client);
      assertThat(tokens).containsExactly("null");
      isEnabled = true;
      put(client);
    }
    assertThat(tokens).containsExactly("null", "null", "ann2");
  }
}
