package io.leasehold.raft.jraft;

import io.leasehold.core.time.NanoClock;
import io.leasehold.raft.Environment;
import io.leasehold.raft.FatalErrorHandler;
import io.leasehold.raft.RaftMemberConfig;
import io.leasehold.raft.ReplicaObserver;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.directory.VotingRight;
import io.leasehold.raft.member.Refusals;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Holds what a member supplies to its replica.
 *
 * @param timer runs tasks that do not block
 * @param workers may wait for JRaft's locks and for the disk
 */
public record ReplicaContext(
    RaftMemberConfig config,
    DataDirectory directory,
    VotingRight votingRight,
    Refusals refusals,
    Environment environment,
    ScheduledExecutorService timer,
    Executor workers,
    ReplicaObserver observer,
    FatalErrorHandler fatal) {
  NanoClock clock() {
    return environment.clock();
  }

  int electionMillis() {
    return config.engine().electionTimeoutMillis();
  }

  long electionNanos() {
    return TimeUnit.MILLISECONDS.toNanos(electionMillis());
  }
}
