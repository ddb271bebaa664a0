package io.leasehold.tls.port;

import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.leasehold.tls.Credentials;
import io.leasehold.tls.FileContents;
import io.leasehold.tls.TlsException;
import io.leasehold.tls.TlsMaterial;
import io.leasehold.tls.TlsSettings;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sets up incoming connections on one kind of port with TLS, plain text, or whichever the client
 * chooses.
 *
 * <p>Certificates are checked on threads of its own, since that takes longer than a renewal may
 * wait. Any thread.
 */
public final class TlsPort implements AutoCloseable {
  private static final int CHECKERS = 2;
  private static final long CHECKER_IDLE_SECONDS = 10;
  private static final long EXPIRY_CHECK_SECONDS = 1;

  private final ReloadingTlsContexts live;
  private final boolean takesPlainText;
  private final Set<Integer> plainPorts;
  private final HandshakeLog log;
  private final HandshakeLimiter turns = new HandshakeLimiter();
  private final SecuredConnections connections;
  private final ScheduledExecutorService watcher;
  private final ExecutorService checkers;

  /**
   * Reads the files, and starts polling them.
   *
   * @param name the port's name in logs: client, peer or metrics
   * @param takesPlainText whether clients may speak plain text as well as TLS, on every port
   * @param plainPorts the numbers of ports that serve only plain text, alongside TLS ports
   * @throws TlsException if one of the files cannot be used
   */
  public TlsPort(
      String name,
      TlsSettings settings,
      boolean takesPlainText,
      Set<Integer> plainPorts,
      InstantSource wallClock,
      LongSupplier nanoTime)
      throws TlsException {
    this.live = new ReloadingTlsContexts(name + " port", settings, wallClock);
    this.takesPlainText = takesPlainText;
    this.plainPorts = Set.copyOf(plainPorts);
    this.log = new HandshakeLog(name + " port", nanoTime);
    this.connections =
        new SecuredConnections(name + " port", live.current().material().revocations(), wallClock);
    live.onChange(contexts -> connections.revoke(contexts.material().revocations()));
    this.watcher =
        Executors.newSingleThreadScheduledExecutor(
            new DefaultThreadFactory("tls-files-" + name, true));
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            CHECKERS,
            CHECKERS,
            CHECKER_IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            new DefaultThreadFactory("tls-checks-" + name, true));
    pool.allowCoreThreadTimeOut(true);
    this.checkers = pool;
    live.watch(watcher);
    // A member that has renewed its certificate keeps its connections, whose end could cause an
    // election.
    if (!settings.isPeer()) {
      var unused =
          watcher.scheduleWithFixedDelay(
              connections::closeExpired,
              EXPIRY_CHECK_SECONDS,
              EXPIRY_CHECK_SECONDS,
              TimeUnit.SECONDS);
    }
  }

  /** Returns why a port could not be created with these settings, by file. Writes nothing. */
  public static List<String> problems(TlsSettings settings) {
    try {
      TlsContexts.requireKnownSuites(settings);
      if (settings.selfSigned() != null) {
        return List.of();
      }
      FileContents contents = FileContents.read(settings.files().all());
      List<String> problems = TlsMaterial.problems(settings.files(), contents);
      if (problems.isEmpty()) {
        var unused = TlsContexts.of(settings, TlsMaterial.of(settings.files(), contents));
      }
      return problems;
    } catch (TlsException e) {
      return List.of(String.valueOf(e.getMessage()));
    }
  }

  /** Returns a line about the port's certificate if that has expired; null otherwise. */
  public static @Nullable String expiry(TlsSettings settings, InstantSource wallClock) {
    if (settings.selfSigned() != null) {
      return null;
    }
    Path file = settings.files().certificate();
    try {
      Instant end =
          Credentials.read(file, settings.files().key()).certificate().getNotAfter().toInstant();
      return end.isBefore(wallClock.instant()) ? ReloadingTlsContexts.expiry(file, end) : null;
    } catch (TlsException e) {
      return null; // one of the problems
    }
  }

  /**
   * Returns the first handler of a new connection's pipeline.
   *
   * @param next serves the connection once it is secured; added after the returned handler
   */
  public ChannelHandler before(ChannelHandler next) {
    return new InboundTlsHandler(this, next);
  }

  /** Secures a new connection whose pipeline already has its service handlers. */
  public void secure(ChannelPipeline pipeline) {
    pipeline.addFirst(new InboundTlsHandler(this, null));
  }

  /** Returns whether a connection came to a port that serves only plain text. */
  boolean isPlainText(Channel connection) {
    return !takesPlainText
        && !plainPorts.isEmpty()
        && connection.localAddress() instanceof InetSocketAddress local
        && plainPorts.contains(local.getPort());
  }

  boolean takesPlainText() {
    return takesPlainText;
  }

  /** Polls the files now; new contents are loaded if unchanged since the last poll. */
  void check() {
    live.check();
  }

  HandshakeLimiter turns() {
    return turns;
  }

  HandshakeLog log() {
    return log;
  }

  SecuredConnections connections() {
    return connections;
  }

  SslHandler newServerHandler(ByteBufAllocator memory) {
    return live.current().server().newHandler(memory, checkers);
  }

  SslHandler newClientHandler(ByteBufAllocator memory, String host, int port) {
    return live.current().client().newHandler(memory, host, port, checkers);
  }

  /** Returns the expiry time of the certificate in use, in seconds since 1970. */
  public double expirySeconds() {
    return live.notAfter().getEpochSecond();
  }

  /** Returns whether the revocation list in use should have been replaced by now. */
  public boolean isRevocationListOverdue() {
    return live.isListOverdue();
  }

  /** Returns how often replaced files were loaded. */
  public double reloads() {
    return live.loaded();
  }

  /** Returns how often replaced files were refused. */
  public double refusedReloads() {
    return live.refused();
  }

  public double handshakes() {
    return log.handshakesSucceeded();
  }

  public double failedHandshakes() {
    return log.handshakesFailed();
  }

  /** Returns how many handshakes are running or queued. */
  public double handshakesInProgress() {
    return turns.inProgress();
  }

  /** Returns how many connections in plain text are open on ports that also accept TLS. */
  public double plainTextConnections() {
    return log.openInPlainText();
  }

  /** Stops polling the files. Does not close open connections. */
  @Override
  public void close() {
    watcher.shutdownNow();
    checkers.shutdown();
  }
}
