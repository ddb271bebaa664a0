package io.leasehold.raft.join;

import io.leasehold.core.member.Membership;
import io.leasehold.core.time.NanoClock;
import io.leasehold.raft.RaftMemberConfig;
import io.leasehold.raft.RaftStartException;
import io.leasehold.raft.ReplicatedLog;
import io.leasehold.raft.directory.ClusterIdentity;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.member.Roster;
import io.leasehold.raft.proto.v1.RegisterReply;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.MessageFormatter;

/** Holds what the steps of one start share, and paces their retries. One thread at a time. */
final class JoinContext {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterJoin.class);
  private static final long PAUSE_NANOS = 200_000_000;
  private static final long REPORT_NANOS = 3_000_000_000L;

  final RaftMemberConfig config;
  final DataDirectory directory;
  final Roster roster;
  final ClusterIdentity cluster;
  final MembershipClient calls;
  final ReplicatedLog log;

  /** Once Raft runs, the cluster identity is fixed. */
  boolean isRaftRunning;

  private final NanoClock clock;
  private final Consumer<String> waits;
  private final long begunNanos;
  private final Set<String> warnings = new HashSet<>();
  private long reportedNanos;

  JoinContext(
      RaftMemberConfig config,
      DataDirectory directory,
      Roster roster,
      MembershipClient calls,
      ReplicatedLog log,
      NanoClock clock,
      Consumer<String> waits) {
    this.waits = waits;
    this.config = config;
    this.directory = directory;
    this.roster = roster;
    this.cluster = roster.own().cluster();
    this.calls = calls;
    this.log = log;
    this.clock = clock;
    this.begunNanos = clock.nanoTime();
    this.reportedNanos = begunNanos;
  }

  long elapsedNanos() {
    return clock.nanoTime() - begunNanos;
  }

  boolean hasLeader() {
    return log.leadership().leader() != null;
  }

  /** Returns the names of the other members that have a name. */
  List<String> peers() {
    return named().stream().filter(name -> !name.equals(config.name())).toList();
  }

  List<String> peersAndSelf() {
    return Stream.concat(peers().stream(), Stream.of(config.name())).toList();
  }

  List<String> named() {
    return roster.present().stream().map(Membership::name).filter(name -> !name.isEmpty()).toList();
  }

  /** A path that was mistyped looks like a lost disk. */
  String describeConflict(RegisterReply conflict) {
    return directory.root()
        + ": holds no data for this member; if the data is elsewhere, fix --data-dir. The cluster reports: "
        + conflict.getDetail();
  }

  /**
   * Ends a round of calls: fails if it proves this member wrong, and logs a new finding otherwise.
   */
  void stopIfOdd(OtherClusters others) throws RaftStartException {
    String verdict = hasLeader() ? null : others.verdict();
    if (verdict != null) {
      throw new RaftStartException(verdict);
    }
    String finding = others.warning();
    if (finding != null) {
      warn(finding);
    }
  }

  /** Logs a warning once, since each round of calls repeats it. */
  void warn(String warning) {
    if (warnings.add(warning)) {
      LOG.warn("{}", warning);
    }
  }

  void report(String format, Object... arguments) {
    waits.accept(MessageFormatter.basicArrayFormat(format, arguments));
    long now = clock.nanoTime();
    if (now - reportedNanos > REPORT_NANOS) {
      reportedNanos = now;
      LOG.info(format, arguments);
    }
  }

  void pause() throws RaftStartException {
    pause(PAUSE_NANOS);
  }

  void pause(long nanos) throws RaftStartException {
    LockSupport.parkNanos(nanos);
    if (Thread.currentThread().isInterrupted()) {
      throw new RaftStartException("interrupted while waiting for the other members");
    }
  }
}
