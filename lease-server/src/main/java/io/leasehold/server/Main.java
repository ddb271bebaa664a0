package io.leasehold.server;

import io.leasehold.raft.Environment;
import io.leasehold.raft.FatalError;
import io.leasehold.raft.memory.MemoryPlan;
import io.leasehold.server.config.ServerConfig;
import io.leasehold.server.config.SettingsReport;
import io.leasehold.server.config.Usage;
import io.leasehold.server.config.Version;
import io.leasehold.server.process.Logging;
import io.leasehold.server.process.PinnedJars;
import io.leasehold.server.process.StandardStreams;
import io.leasehold.server.process.StartCheck;
import io.leasehold.server.process.SystemdNotifier;
import io.leasehold.server.wiring.StartException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a member as a process, until a signal stops it.
 *
 * <p>Exit codes: 0 after a graceful stop, 1 when the member could not start or had to stop, 2 when
 * the settings are wrong, 4 when the member was removed from its cluster. Each error is reported as
 * one line on standard error. The stack trace of an unexpected exception is logged before that
 * line.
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
    if (all.contains("--help") || all.contains("-help") || all.contains("-h")) {
      System.out.print(Usage.help());
      return;
    }
    if (all.contains("--version") || all.contains("-version")) {
      System.out.println("leasehold " + Version.leasehold());
      return;
    }
    List<String> settings = all.stream().filter(word -> !word.equals(CHECK)).toList();
    boolean isCheck = settings.size() < all.size();
    if (!isCheck) {
      StandardStreams.install();
    }
    SettingsReport report = new SettingsReport();
    ServerConfig config =
        ServerConfig.read(settings, System.getenv(), MemoryPlan.CURRENT.requestBytes(), report);
    // The checks load libraries, whose debug output would bury the findings.
    Logging.configure("error", config.log().format());
    List<String> errors = new ArrayList<>(report.errors());
    errors.addAll(StartCheck.files(config));
    // With wrong settings, the member's name and cluster are not known.
    errors.addAll(report.errors().isEmpty() ? StartCheck.data(config) : List.of());
    if (isCheck) {
      check(config, report, errors);
    } else if (errors.isEmpty()) {
      Logging.configure(config.log());
      log(config, report);
      run(config);
    } else {
      print(report);
      exit(report.errors().isEmpty() ? EXIT_FAILED : EXIT_USAGE, errors);
    }
  }

  private static void check(ServerConfig config, SettingsReport report, List<String> errors) {
    print(report);
    if (report.errors().isEmpty()) {
      StartCheck.addresses(config).forEach(line -> print("warning: " + line));
    }
    List<String> all = new ArrayList<>(report.doubts());
    all.addAll(StartCheck.expiredCertificates(config));
    all.addAll(errors);
    if (all.isEmpty()) {
      System.out.print(Usage.summary(config));
      report.changed().forEach(line -> System.out.println("# " + line));
    } else {
      exit(EXIT_USAGE, all);
    }
  }

  /** Prints what explains a check or an error, whatever the log level. */
  private static void print(SettingsReport report) {
    report.remarks().forEach(line -> print("note: " + line));
    report.warnings().forEach(line -> print("warning: " + line));
  }

  private static void log(ServerConfig config, SettingsReport report) {
    Logger log = LoggerFactory.getLogger(Main.class);
    report.remarks().forEach(log::info);
    report.warnings().forEach(log::warn);
    report.doubts().forEach(log::warn);
    Path etcd = config.data().etcdDirectory();
    if (etcd != null) {
      log.info(
          "this member's data is in {}; etcd's files in {} are not used",
          config.dataDirectory(),
          etcd.resolve("member"));
    }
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
      fail(e.error());
      return;
    } catch (RuntimeException | Error e) {
      fail(FatalError.of("cannot start", e));
      return;
    }
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(server), "stop"));
    try {
      PinnedJars.of(ClassLoader.getSystemClassLoader());
    } catch (IOException e) {
      LoggerFactory.getLogger(Main.class)
          .warn(
              "cannot keep the jar files open; do not replace them while the member runs: {}",
              e.toString());
    }
    server.awaitReady();
    server.collectWhenIdle();
    SystemdNotifier.ready(System.getenv("NOTIFY_SOCKET"));
    new CountDownLatch(1).await();
  }

  /** Reports a fatal error and halts the process. */
  static void fail(FatalError error) {
    int code =
        switch (error.kind()) {
          case EXPECTED, UNEXPECTED -> EXIT_FAILED;
          case REMOVED -> EXIT_REMOVED;
        };
    halt(code, () -> report(error));
  }

  private static void report(FatalError error) {
    try {
      Throwable cause = error.unexpectedCause();
      if (cause != null) {
        LoggerFactory.getLogger(Main.class).error("stopping after an unexpected exception", cause);
      }
    } finally {
      print(error.line());
    }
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
        flushAndHalt(EXIT_OK);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    exit(EXIT_FAILED, "did not stop within " + STOP_SECONDS + " s; exiting immediately");
  }

  /*
   * Halts rather than exits: after a failure nothing in this process can be trusted, least of all a
   * blocking shutdown hook. The engine's files are crash-safe.
   */
  private static void halt(int code, Runnable report) {
    if (isFailing.compareAndSet(false, true)) {
      try {
        report.run();
      } finally {
        // The report itself may run out of memory.
        flushAndHalt(code);
      }
    }
  }

  private static void flushAndHalt(int code) {
    try {
      StandardStreams.flush();
    } finally {
      Runtime.getRuntime().halt(code);
    }
  }

  private static void exit(int code, List<String> lines) {
    halt(code, () -> lines.forEach(Main::print));
  }

  private static void exit(int code, String line) {
    exit(code, List.of(line));
  }

  private static void print(String line) {
    System.err.println("leasehold: " + line.replaceAll("\\s*\\R\\s*", " "));
  }
}
