package io.leasehold.server;

import io.leasehold.raft.Environment;
import io.leasehold.raft.FatalErrorHandler;
import io.leasehold.server.config.ConfigurationException;
import io.leasehold.server.config.ServerConfig;
import io.leasehold.server.config.Usage;
import io.leasehold.server.config.Version;
import java.io.IOException;
import java.security.Security;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Runs a member as a process, until a signal stops it.
 *
 * <p>Exit codes: 0 after a graceful stop, 1 when the member could not start or had to stop, 2 when
 * the settings are wrong, 4 when the member was removed from its cluster. Each error is reported as
 * one line on standard error.
 */
public final class Main {
  static final int EXIT_OK = 0;
  static final int EXIT_FAILED = 1;
  static final int EXIT_USAGE = 2;
  static final int EXIT_REMOVED = 4;

  private static final String CHECK = "--check-config";

  /** Timeout for a graceful stop. */
  private static final long STOP_SECONDS = 15;

  private static final String ADDRESS_SECONDS = "2";
  private static final String NO_ADDRESS_SECONDS = "1";

  private static final AtomicBoolean isFailing = new AtomicBoolean();

  private Main() {}

  public static void main(String[] arguments) throws InterruptedException {
    shortenDnsCache();
    List<String> all = List.of(arguments);
    if (all.contains("--help") || all.contains("-h")) {
      System.out.print(Usage.help());
      return;
    }
    if (all.contains("--version")) {
      System.out.println("leasehold " + Version.leasehold());
      return;
    }
    List<String> settings = all.stream().filter(word -> !word.equals(CHECK)).toList();
    ServerConfig config;
    try {
      config = ServerConfig.of(settings, System.getenv());
    } catch (ConfigurationException e) {
      exit(EXIT_USAGE, e.getMessage());
      return;
    }
    if (settings.size() < all.size()) {
      System.out.print(Usage.summary(config));
      return;
    }
    Logging.configure(config.logLevel(), config.logFormat());
    run(config);
  }

  /**
   * Makes the JVM cache successful and failed DNS lookups only briefly. In containers, a stopped
   * member's name does not resolve until it returns, possibly with another address. The JVM's
   * default, set in its security properties, caches that for 10 s. Call before the first lookup,
   * which freezes the setting.
   */
  static void shortenDnsCache() {
    Security.setProperty("networkaddress.cache.ttl", ADDRESS_SECONDS);
    Security.setProperty("networkaddress.cache.negative.ttl", NO_ADDRESS_SECONDS);
  }

  private static void run(ServerConfig config) throws InterruptedException {
    LeaseholdServer server;
    try {
      server = LeaseholdServer.start(config, Environment.ofProcess(), Main::fail);
    } catch (StartException e) {
      fail(String.valueOf(e.getMessage()));
      return;
    } catch (RuntimeException e) {
      LoggerFactory.getLogger(Main.class).debug("start failed", e);
      exit(EXIT_FAILED, "cannot start: " + e + "; --log-level debug shows where");
      return;
    }
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(server), "stop"));
    try {
      PinnedJars.of(ClassLoader.getSystemClassLoader());
    } catch (IOException e) {
      LoggerFactory.getLogger(Main.class).warn("jars must stay where they are: {}", e.toString());
    }
    new CountDownLatch(1).await();
  }

  private static void fail(String why) {
    exit(FatalErrorHandler.isRemoval(why) ? EXIT_REMOVED : EXIT_FAILED, why);
  }

  /** Handles a signal: stops gracefully, or forcibly after a timeout. */
  private static void stop(LeaseholdServer server) {
    if (isFailing.get()) {
      return;
    }
    CountDownLatch isStopped = new CountDownLatch(1);
    Thread stopping =
        new Thread(
            () -> {
              server.close();
              isStopped.countDown();
            },
            "graceful-stop");
    stopping.setDaemon(true);
    stopping.start();
    try {
      if (isStopped.await(STOP_SECONDS, TimeUnit.SECONDS)) {
        Runtime.getRuntime().halt(EXIT_OK);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    exit(EXIT_FAILED, "did not stop within " + STOP_SECONDS + " s; stopped hard");
  }

  /*
   * Halts rather than exits: after a failure nothing in this process can be trusted, least of all a
   * blocking shutdown hook. The engine's files are crash-safe.
   */
  private static void exit(int code, @Nullable String line) {
    if (isFailing.compareAndSet(false, true)) {
      System.err.println("leasehold: " + String.valueOf(line).replaceAll("\\s*\\R\\s*", " "));
      System.err.flush();
      Runtime.getRuntime().halt(code);
    }
  }
}
