package io.leasehold.server.admin;

import io.leasehold.core.command.Alarm;
import io.leasehold.core.state.AlarmRecord;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.raft.Exceptions;
import io.leasehold.raft.Replica;
import io.leasehold.server.route.RequestRouter;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the liveness and readiness checks behind {@code /livez}, {@code /readyz} and {@code
 * /health}. Any thread; nothing blocks.
 */
public final class HealthChecks {
  static final String LEADER = "leader";
  static final String NON_LEARNER = "non_learner";
  static final String LINEARIZABLE_READ = "linearizable_read";

  /**
   * The checks of whether the process should be left running. Those with an underscore are etcd's.
   */
  static final List<String> LIVENESS = List.of("process", "serializable_read");

  /** The checks of whether clients should be sent here. */
  static final List<String> READINESS =
      List.of(
          "process",
          "serving",
          "progress",
          "vote",
          LEADER,
          "data_corruption",
          NON_LEARNER,
          "serializable_read",
          LINEARIZABLE_READ);

  /** Health probes time out after a few seconds, so respond before that. */
  private static final long BARRIER_SECONDS = 2;

  private final Replica replica;
  private final RequestRouter router;
  private final BooleanSupplier isStopping;
  private final BooleanSupplier isLearner;

  /**
   * @param isStopping whether the member is going away
   */
  public HealthChecks(
      Replica replica,
      RequestRouter router,
      BooleanSupplier isStopping,
      BooleanSupplier isLearner) {
    this.isLearner = isLearner;
    this.replica = replica;
    this.router = router;
    this.isStopping = isStopping;
  }

  /**
   * One check.
   *
   * @param problem what is wrong, or null
   */
  public record Check(String name, @Nullable String problem) {
    boolean isPassed() {
      return problem == null;
    }
  }

  /** Runs checks, and returns their results in the same order. */
  CompletableFuture<List<Check>> run(List<String> names) {
    List<CompletableFuture<Check>> checks = names.stream().map(this::run).toList();
    return CompletableFuture.allOf(checks.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> checks.stream().map(CompletableFuture::join).toList());
  }

  private CompletableFuture<Check> run(String name) {
    if (name.equals(LINEARIZABLE_READ)) {
      return read();
    }
    String problem =
        switch (name) {
          case "serving" -> isStopping.getAsBoolean() ? "the member is stopping" : null;
          case "progress" -> replica.maintenance().stall();
          case "vote" -> replica.maintenance().withheldVote();
          case LEADER -> replica.log().leadership().leader() == null ? "no leader is known" : null;
          case "data_corruption" ->
              replica.state().alarms().stream().anyMatch(raised -> raised.alarm() == Alarm.CORRUPT)
                  ? "alarm activated: CORRUPT"
                  : null;
          case NON_LEARNER -> isLearner.getAsBoolean() ? "not supported for learner" : null;
          case "serializable_read" -> localReadProblem();
          default -> null; // process, which has answered
        };
    return CompletableFuture.completedFuture(new Check(name, problem));
  }

  private @Nullable String localReadProblem() {
    try {
      replica.state().openKeys().close();
      return null;
    } catch (StateStoreException e) {
      return Exceptions.message(e);
    }
  }

  /**
   * Returns the first reason why the member is unhealthy, or empty if it is healthy. Uses etcd's
   * wording, since probes match on it. A member with an alarm still renews leases, so clients
   * should not be routed away.
   *
   * @param excluded names of alarms to ignore
   * @param isSerializable whether to check only this member, without contacting the others
   */
  CompletableFuture<String> problem(Set<String> excluded, boolean isSerializable) {
    if (isStopping.getAsBoolean()) {
      return CompletableFuture.completedFuture("STOPPING");
    }
    for (AlarmRecord alarm : replica.state().alarms()) {
      String name = alarm.alarm() == Alarm.NO_SPACE ? "NOSPACE" : "CORRUPT";
      if (!excluded.contains(name)) {
        return CompletableFuture.completedFuture("ALARM " + name);
      }
    }
    String stall = replica.maintenance().stall();
    if (stall != null) {
      return CompletableFuture.completedFuture("STALLED: " + stall);
    }
    if (isSerializable) {
      return CompletableFuture.completedFuture("");
    }
    if (replica.log().leadership().leader() == null) {
      return CompletableFuture.completedFuture("RAFT NO LEADER");
    }
    return read().thenApply(read -> read.isPassed() ? "" : "RANGE ERROR:" + read.problem());
  }

  private CompletableFuture<Check> read() {
    String name = LINEARIZABLE_READ;
    if (replica.log().leadership().leader() == null) {
      return CompletableFuture.completedFuture(new Check(name, "no leader is known"));
    }
    CompletableFuture<Check> answer = new CompletableFuture<>();
    router.readBarrier(
        () -> answer.complete(new Check(name, null)),
        why -> answer.complete(new Check(name, "linearizable read failed: " + why)));
    return answer.completeOnTimeout(
        new Check(name, "linearizable read timed out after " + BARRIER_SECONDS + " s"),
        BARRIER_SECONDS,
        TimeUnit.SECONDS);
  }
}
