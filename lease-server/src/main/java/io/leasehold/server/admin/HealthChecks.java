package io.leasehold.server.admin;

import io.leasehold.core.command.Alarm;
import io.leasehold.core.state.AlarmRecord;
import io.leasehold.raft.Replica;
import io.leasehold.server.route.RequestRouter;
import java.util.ArrayList;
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
  /** Health probes time out after a few seconds, so respond before that. */
  private static final long BARRIER_SECONDS = 2;

  private final Replica replica;
  private final RequestRouter router;
  private final BooleanSupplier isStopping;

  /**
   * @param isStopping whether the member is going away
   */
  public HealthChecks(Replica replica, RequestRouter router, BooleanSupplier isStopping) {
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

  /** Checks liveness: whether the process should be left running. */
  List<Check> live() {
    return List.of(new Check("process", null));
  }

  /** Returns whether clients should be sent here. */
  CompletableFuture<List<Check>> ready() {
    List<Check> checks = new ArrayList<>(live());
    checks.add(new Check("serving", isStopping.getAsBoolean() ? "the member is stopping" : null));
    checks.add(new Check("progress", replica.stall()));
    boolean hasLeader = replica.leadership().leader() != null;
    checks.add(new Check("leader", hasLeader ? null : "no leader is known"));
    return read()
        .thenApply(
            read -> {
              checks.add(read);
              return checks;
            });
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
    for (AlarmRecord alarm : replica.alarms()) {
      String name = alarm.alarm() == Alarm.NO_SPACE ? "NOSPACE" : "CORRUPT";
      if (!excluded.contains(name)) {
        return CompletableFuture.completedFuture("ALARM " + name);
      }
    }
    String stall = replica.stall();
    if (stall != null) {
      return CompletableFuture.completedFuture("STALLED: " + stall);
    }
    if (isSerializable) {
      return CompletableFuture.completedFuture("");
    }
    if (replica.leadership().leader() == null) {
      return CompletableFuture.completedFuture("RAFT NO LEADER");
    }
    return read().thenApply(read -> read.isPassed() ? "" : "RANGE ERROR:" + read.problem());
  }

  private CompletableFuture<Check> read() {
    String name = "linearizable_read";
    if (replica.leadership().leader() == null) {
      return CompletableFuture.completedFuture(new Check(name, "no leader is known"));
    }
    CompletableFuture<Check> answer = new CompletableFuture<>();
    router.readBarrier(
        () -> answer.complete(new Check(name, null)),
        why -> answer.complete(new Check(name, "no read barrier: " + why)));
    return answer.completeOnTimeout(
        new Check(name, "no read barrier within " + BARRIER_SECONDS + " s"),
        BARRIER_SECONDS,
        TimeUnit.SECONDS);
  }
}
