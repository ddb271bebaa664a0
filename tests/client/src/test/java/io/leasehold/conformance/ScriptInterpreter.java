package io.leasehold.conformance;

import io.leasehold.client.HeldTask;
import io.leasehold.client.Hold;
import io.leasehold.client.LeadOptions;
import io.leasehold.client.Leader;
import io.leasehold.client.LeaderView;
import io.leasehold.client.Leadership;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LockOptions;
import io.leasehold.client.Session;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * Runs a script of {@link JavaAdapter} on daemon threads; docs/reference/lock-protocol.md lists the
 * steps.
 */
final class ScriptInterpreter {
  private static final int POLL_MILLIS = 20;

  private record Step(String word, List<Step> body) {}

  private final Journal journal;
  private final LeaseClient client;
  private final LockOptions lockOptions;
  private volatile LeadOptions leadOptions;
  private volatile Leadership leadership;

  /** Stays open, because closing it would hide a missing rollback. */
  private volatile DataSource database;

  ScriptInterpreter(Path file, Duration ttl) {
    journal = new Journal(file);
    client =
        LeaseClient.fromEnvironment().namespace(journal.namespace()).discoverMembers(false).build();
    lockOptions = LockOptions.defaults().ttl(ttl);
    leadOptions = LeadOptions.defaults().ttl(ttl);
    // A new JVM loads classes for seconds, which must not count against the TTL.
    var unused = client.holder("none");
  }

  void answer(String command, List<String> words) {
    switch (command) {
      case "run" -> start(parse(new ArrayDeque<>(words)));
      case "hook" -> {
        if (!words.isEmpty()) {
          leadOptions = leadOptions.shutdownWait(Duration.ofSeconds(Long.parseLong(words.get(0))));
        }
        Runtime.getRuntime().addShutdownHook(new Thread(() -> leadership.close()));
      }
      default -> throw new IllegalArgumentException("unknown command script " + command);
    }
  }

  /** Consumes the words up to the end of the current block, and returns its steps. */
  private static List<Step> parse(Queue<String> words) {
    List<Step> steps = new ArrayList<>();
    for (String word = words.poll(); word != null && !word.equals("}"); word = words.poll()) {
      if (word.equals("{")) {
        steps.get(steps.size() - 1).body.addAll(parse(words));
      } else {
        steps.add(new Step(word, new ArrayList<>()));
      }
    }
    return steps;
  }

  private void start(List<Step> steps) {
    Thread thread = new Thread(() -> runCatchingAll(steps, null));
    thread.setDaemon(true);
    thread.start();
  }

  private void run(List<Step> steps, Hold hold) throws Exception {
    for (Step step : steps) {
      noting(step.word, hold, held -> perform(step, held));
    }
  }

  private void runCatchingAll(List<Step> steps, Hold hold) {
    try {
      run(steps, hold);
    } catch (Exception e) {
      // The journal has the failure.
    }
  }

  private void perform(Step step, Hold hold) throws Exception {
    String[] parts = step.word.split("=", -1);
    HeldTask<Exception> work = held -> run(step.body, held);
    switch (parts[0]) {
      case "lead" ->
          leadership = client.lead(parts[1], leadOptions, held -> noting("term", held, work));
      case "lock" -> client.withLock(parts[1], lockOptions, work);
      case "read" -> {
        try (Session session = client.openSession(Duration.ofMinutes(1));
            Hold held = session.readWriteLock(parts[1]).read()) {
          work.run(held);
        }
      }
      case "once" -> hold.once(parts[1], work);
      case "transaction" -> {
        String url = "jdbc:postgresql://127.0.0.1:" + parts[1] + "/test?user=test";
        database = new SingleConnectionDataSource(url, true);
        hold.transaction(database, connection -> work.run(hold));
      }
      case "catch-loss" -> {
        try {
          work.run(hold);
        } catch (LeaseLostException e) {
          // The journal has the failure.
        }
      }
      case "catch-all" -> runCatchingAll(step.body, hold);
      case "sleep" -> sleep(step);
      case "busy" -> stayBusy(step);
      case "require" -> hold.requireHeld();
      case "view" -> {
        try (LeaderView view = client.observe(parts[1], leader -> {})) {
          journal.note("view " + view.leader().map(Leader::value).orElse("empty"));
          sleep(step);
        }
      }
      case "is-leader" -> journal.note("leader " + leadership.isLeader());
      case "close-leadership" -> leadership.close();
      case "close-client" -> client.close();
      case "exit" -> System.exit(0);
      case "interrupt" -> Thread.currentThread().interrupt();
      default -> throw new IllegalArgumentException("unknown step " + step.word);
    }
  }

  private void sleep(Step step) throws InterruptedException {
    do {
      Thread.sleep(POLL_MILLIS);
    } while (!isResumed(step));
  }

  /** Blocks on a socket, as a SQL statement does, which leaves the interrupt flag alone. */
  private void stayBusy(Step step) throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      silent.setSoTimeout(POLL_MILLIS);
      boolean isNoted = false;
      while (!isResumed(step)) {
        try {
          silent.accept().close();
        } catch (SocketTimeoutException e) {
          if (!isNoted && Thread.currentThread().isInterrupted()) {
            isNoted = true;
            journal.note("interrupted");
          }
        }
      }
    }
  }

  private boolean isResumed(Step step) {
    return journal.lines().contains("resume " + step.word);
  }

  private void noting(String word, Hold hold, HeldTask<Exception> action) throws Exception {
    journal.note(word + " begins");
    try {
      action.run(hold);
    } catch (Exception e) {
      journal.note(word + " failed: " + e);
      throw e;
    }
    journal.note(word + " returned");
  }
}
