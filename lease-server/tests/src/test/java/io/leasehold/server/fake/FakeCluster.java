package io.leasehold.server.fake;

import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.log.CommandLog;
import io.leasehold.core.log.ProposalResult;
import io.leasehold.core.log.ProposalResult.Rejection;
import io.leasehold.core.time.NanoClock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Simulates replicas that share one list of committed entries. The test decides who leads, whether
 * entries commit, and whether proposals get lost.
 */
public final class FakeCluster implements AutoCloseable {
  /** An entry, with the time of day at which it was appended. */
  record Entry(long term, LoggedCommand command, long timeMillis) {
    Entry(long term, LoggedCommand command) {
      this(term, command, System.currentTimeMillis());
    }
  }

  /**
   * What happens to proposals. After an unknown outcome, the leader rejects all further proposals
   * of its term, as {@link CommandLog} requires.
   */
  public enum Commits {
    AT_ONCE,
    /** They wait until the mode changes. */
    HELD,
    /** They take effect, but the proposer gets an unknown outcome. */
    UNKNOWN_APPLIED,
    /** They do not take effect, and the proposer gets an unknown outcome. */
    UNKNOWN_LOST
  }

  private record Held(
      LoggedCommand command, long term, FakeReplica proposer, CommandLog.Callback done) {}

  final NanoClock clock;
  final long electionTimeoutNanos;
  private final Map<String, FakeReplica> replicas = new LinkedHashMap<>();
  private final List<Entry> log = new ArrayList<>();
  private final List<Held> held = new ArrayList<>();
  private Commits commits = Commits.AT_ONCE;
  private long term;
  private @Nullable String leader;
  private boolean isTermClosed;

  public FakeCluster(NanoClock clock, long electionTimeoutNanos, String... names) {
    this.clock = clock;
    this.electionTimeoutNanos = electionTimeoutNanos;
    for (String name : names) {
      replicas.put(name, new FakeReplica(this, name));
    }
  }

  public FakeReplica replica(String name) {
    return replicas.get(name);
  }

  /** Begins a term under this leader, or under none. */
  public synchronized void elect(@Nullable String name) {
    term++;
    leader = name;
    isTermClosed = false;
    held.removeIf(
        proposal -> {
          proposal.done().complete(new ProposalResult.Unknown("the leader changed"));
          return true;
        });
    if (name != null) {
      Command first =
          log.isEmpty()
              ? new Command.SetClusterVersion(ClusterVersion.NEWEST)
              : new Command.NoOp(name);
      log.add(new Entry(term, LoggedCommand.of(first)));
    }
    replicas.values().forEach(replica -> replica.termBegan(term, name));
  }

  /** Records a cluster version. Before the first election, it replaces the newest. */
  public synchronized void setClusterVersion(int version) {
    log.add(new Entry(term, LoggedCommand.of(new Command.SetClusterVersion(version))));
    replicas.values().forEach(FakeReplica::applySoon);
  }

  public synchronized void commits(Commits mode) {
    commits = mode;
    List<Held> now = List.copyOf(held);
    held.clear();
    now.forEach(p -> propose(p.command(), p.term(), p.proposer(), p.done()));
  }

  synchronized void propose(
      LoggedCommand command, long inTerm, FakeReplica proposer, CommandLog.Callback done) {
    if (inTerm != term || isTermClosed || !proposer.name().equals(leader)) {
      done.complete(new ProposalResult.Rejected(Rejection.NOT_LEADER));
      return;
    }
    switch (commits) {
      case HELD -> held.add(new Held(command, inTerm, proposer, done));
      case UNKNOWN_LOST -> closeTerm(done);
      case UNKNOWN_APPLIED -> {
        log.add(new Entry(inTerm, command));
        closeTerm(done);
        replicas.values().forEach(FakeReplica::applySoon);
      }
      case AT_ONCE -> {
        log.add(new Entry(inTerm, command));
        proposer.whenOutcome(log.size(), done);
        replicas.values().forEach(FakeReplica::applySoon);
      }
    }
  }

  private void closeTerm(CommandLog.Callback lastProposal) {
    isTermClosed = true;
    lastProposal.complete(new ProposalResult.Unknown("a test said so"));
  }

  synchronized boolean leads(String name, long inTerm) {
    return inTerm == term && name.equals(leader);
  }

  synchronized boolean hasLeader() {
    return leader != null;
  }

  synchronized int committed() {
    return log.size();
  }

  synchronized @Nullable Entry entry(long index) {
    return index <= log.size() ? log.get((int) index - 1) : null;
  }

  List<String> names() {
    return List.copyOf(replicas.keySet());
  }

  @Override
  public void close() {
    replicas.values().forEach(FakeReplica::close);
  }
}
