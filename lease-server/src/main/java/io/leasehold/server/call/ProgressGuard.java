package io.leasehold.server.call;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.WatchGrpc;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.api.v1.LocksGrpc;
import io.leasehold.api.v1.RenewalsGrpc;
import io.leasehold.api.v3electionpb.ElectionGrpc;
import io.leasehold.api.v3lockpb.LockGrpc;
import io.leasehold.raft.ReplicaMaintenance;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends clients to other members while this one cannot apply what is committed: its disk hangs, or
 * it replays a long log after its start. A waiter here would never learn that it holds the lock.
 *
 * <p>Calls about the cluster itself go on, since repairs need them. So do renewals while this
 * member can forward them: every disk may hang at once. A stalled leader refuses nothing: it renews
 * leases from memory, and gives way if another member can lead. Any thread.
 */
public final class ProgressGuard implements ServerInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(ProgressGuard.class);

  /** Calls wait for a starting member that has fewer entries left to apply, */
  static final long BACKLOG_MAX = 1000;

  /** or that will have applied them after so many checks: two election timeouts. */
  private static final int REPLAY_CHECKS_MAX = 8;

  private static final int CHECKS_PER_ELECTION = 4;

  private static final Set<String> GUARDED =
      Set.of(
          KVGrpc.SERVICE_NAME,
          WatchGrpc.SERVICE_NAME,
          LeaseGrpc.SERVICE_NAME,
          LockGrpc.SERVICE_NAME,
          LocksGrpc.SERVICE_NAME,
          ElectionGrpc.SERVICE_NAME,
          InsightGrpc.getEventsMethod().getFullMethodName());

  private static final Set<String> RENEWALS =
      Set.of(
          LeaseGrpc.getLeaseKeepAliveMethod().getFullMethodName(),
          RenewalsGrpc.getRenewBatchMethod().getFullMethodName());

  private final ReplicaMaintenance maintenance;
  private final BooleanSupplier hasCaughtUp;
  private final OpenStreams streams;

  /** As of the last check. */
  private volatile boolean wasRefusing;

  private volatile boolean isReplayLong;
  private boolean wasStalled;
  private long formerBacklog;

  /**
   * @param hasCaughtUp whether everything is applied that was committed before the start
   */
  public ProgressGuard(
      ReplicaMaintenance maintenance, BooleanSupplier hasCaughtUp, OpenStreams streams) {
    this.maintenance = maintenance;
    this.hasCaughtUp = hasCaughtUp;
    this.streams = streams;
  }

  /**
   * Begins the periodic checks.
   *
   * @param changed runs after each change of {@link #refuses}
   */
  public void start(ScheduledExecutorService scheduler, int electionMillis, Runnable changed) {
    long millis = Math.max(1, electionMillis / CHECKS_PER_ELECTION);
    var unused =
        scheduler.scheduleWithFixedDelay(() -> check(changed), 0, millis, TimeUnit.MILLISECONDS);
  }

  private void check(Runnable changed) {
    String stall = maintenance.stall();
    if (stall != null && !wasStalled) {
      LOG.warn("this member is making no progress: {}", stall);
    } else if (stall == null && wasStalled) {
      LOG.info("this member is making progress again");
    }
    wasStalled = stall != null;
    long backlog = maintenance.backlog();
    if (Math.min(backlog, formerBacklog) > BACKLOG_MAX
        && backlog > REPLAY_CHECKS_MAX * (formerBacklog - backlog)) {
      isReplayLong = true;
    }
    formerBacklog = backlog;
    boolean refuses = (wasStalled && !maintenance.leadsInRaft()) || isReplaying();
    if (refuses != wasRefusing) {
      wasRefusing = refuses;
      changed.run();
    }
    // Each time, for the streams that were just being opened.
    if (refusesRenewals()) {
      streams.cutAll(EtcdError.FELL_BEHIND);
    } else if (refuses) {
      streams.cutAllButRenewals(EtcdError.FELL_BEHIND);
    }
  }

  private boolean isReplaying() {
    return isReplayLong && !hasCaughtUp.getAsBoolean() && maintenance.backlog() > BACKLOG_MAX;
  }

  /** Returns whether calls about keys and leases are refused now. */
  public boolean refuses() {
    return isReplaying() || (wasRefusing && maintenance.stall() != null);
  }

  private boolean refuses(MethodDescriptor<?, ?> method) {
    String name = method.getFullMethodName();
    return RENEWALS.contains(name)
        ? refusesRenewals()
        : refuses()
            && (GUARDED.contains(name)
                || GUARDED.contains(String.valueOf(method.getServiceName())));
  }

  /** Returns whether renewals are refused too. */
  public boolean refusesRenewals() {
    return refuses() && !(hasCaughtUp.getAsBoolean() && maintenance.followsLeader());
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
    MethodDescriptor<Q, A> method = call.getMethodDescriptor();
    if (refuses(method)) {
      boolean isWrite =
          KVGrpc.SERVICE_NAME.equals(method.getServiceName())
              && !method
                  .getFullMethodName()
                  .startsWith(KVGrpc.getRangeMethod().getFullMethodName());
      call.close(
          (isWrite ? EtcdError.BEHIND_FOR_WRITES : EtcdError.BEHIND).status(), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    return next.startCall(call, metadata);
  }
}
