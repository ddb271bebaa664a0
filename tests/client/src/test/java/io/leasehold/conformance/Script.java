package io.leasehold.conformance;

import static io.leasehold.conformance.Adapter.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.LeaseClient;
import io.leasehold.client.LockOptions;
import io.leasehold.client.Session;
import io.leasehold.conformance.ScriptHost.Api;
import io.leasehold.harness.Conditions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Drives one script in an adapter, and acts as its rival. Each script has its own client and
 * namespace. One thread at a time.
 */
final class Script implements AutoCloseable {
  final Api api;
  final Adapter process;
  final Network network;
  private final LeaseClient rival;
  private final Journal journal;
  private final int earlierLogLines;
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  Script(ScriptHost host, LeaseClient rival, Path folder, Duration ttl) throws IOException {
    this.rival = rival;
    api = host.api();
    process = host.adapter();
    network = host.network();
    journal = new Journal(Files.createTempFile(folder, api + "-", ""));
    earlierLogLines = process.log().size();
    process.run("script open " + journal.file() + " " + ttl.toSeconds());
  }

  /** Starts steps on a new thread or task. */
  void start(String steps) {
    process.run("script run " + steps);
  }

  /** Lets a step {@code sleep} or {@code busy} return, also in later terms. */
  void resume(String step) {
    journal.note("resume " + step);
  }

  List<String> events() {
    return journal.lines();
  }

  List<String> events(String pattern) {
    return events().stream().filter(line -> line.matches(pattern)).toList();
  }

  String await(String pattern) {
    return await(1, pattern);
  }

  /** Waits for the nth event that matches a pattern, and returns it. */
  String await(int nth, String pattern) {
    boolean hasHappened = Conditions.until(SOON, () -> events(pattern).size() >= nth);
    assertThat(hasHappened).as("%d of \"%s\"", nth, pattern).isTrue();
    return events(pattern).get(nth - 1);
  }

  /** Waits until a step ends, and returns "returned", or "failed" with the error. */
  String outcomeOf(String step) {
    return await(step + " (returned|failed).*").substring(step.length() + 1);
  }

  /** Waits until the client logs a line that contains a text, and returns that line. */
  String awaitWarning(String text) {
    return Conditions.awaitValue(
        "a warning with \"" + text + "\"",
        SOON,
        () ->
            process.log().stream()
                .skip(earlierLogLines)
                .filter(line -> line.contains(text))
                .findFirst()
                .orElse(null));
  }

  boolean isLeader() {
    int earlier = events("leader .*").size();
    start("is-leader");
    return await(earlier + 1, "leader .*").equals("leader true");
  }

  /** Returns the name that a lock or key of the script has outside its namespace. */
  String fullName(String name) {
    return journal.namespace() + name;
  }

  void awaitKeys(String lock, int count) {
    ConformanceIT.awaitKeys(rival, fullName(lock), count);
  }

  boolean isTaken(String lock) {
    return rival.holder(fullName(lock)).isPresent();
  }

  boolean hasRecordedRun(String lock) {
    return !rival.keys().get(fullName(lock + ".once/runs")).orElse("").isEmpty();
  }

  void handOver(String lock) {
    assertThat(rival.handOver(fullName(lock)).request().isTold()).isTrue();
  }

  void breakLock(String lock) {
    assertThat(rival.breakLock(fullName(lock))).isTrue();
  }

  /** Queues the rival behind the script. It notes "successor begins", and keeps the lock. */
  void queueSuccessor(String lock) {
    var unused =
        rival.withLockAsync(
            fullName(lock),
            LockOptions.defaults().ttl(Duration.ofMinutes(5)),
            hold -> {
              journal.note("successor begins");
              return closed;
            });
    awaitKeys(lock, 2);
  }

  /** Queues the rival for the write lock. It notes "successor begins", and releases the lock. */
  void queueWriter(String lock) {
    var unused =
        CompletableFuture.runAsync(
            () -> {
              try (Session session = rival.openSession(Duration.ofMinutes(1))) {
                session.readWriteLock(fullName(lock)).write().close();
                journal.note("successor begins");
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            },
            writer -> new Thread(writer).start());
    awaitKeys(lock + "/write", 1);
  }

  /** Waits for the successor, and checks that it began only after an event. */
  void awaitSuccessorAfter(String event) {
    await("successor begins");
    assertThat(events()).containsSubsequence(event, "successor begins");
  }

  /** Ends the script's work and client, so that the process can run another script. */
  @Override
  public void close() {
    network.delayAnswers(Duration.ZERO);
    network.setDown(false);
    start("close-client");
    resume("busy");
    resume("sleep");
    outcomeOf("close-client");
    closed.complete(null);
  }
}
