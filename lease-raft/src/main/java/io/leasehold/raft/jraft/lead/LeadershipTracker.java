package io.leasehold.raft.jraft.lead;

import com.alipay.sofa.jraft.util.Endpoint;
import io.leasehold.core.lessor.Lessor;
import io.leasehold.raft.Leadership;
import io.leasehold.raft.jraft.rpc.HeartbeatListener;
import io.leasehold.raft.jraft.rpc.Replicators;
import io.leasehold.raft.leaderlease.LeaderLease;
import io.leasehold.raft.leaderlease.LeaderStickiness;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the current leader and term, confirms this member's leadership on request, and holds its
 * lessor while it leads.
 *
 * <p>This member proves that it leads with the leader lease while that is valid, otherwise with a
 * heartbeat round. JRaft's regular heartbeats renew the lease, so an idle leader sends nothing
 * else. Whoever uses a lease that is not fresh begins a round, so that it does not run out under
 * load.
 *
 * <p>The apply thread reports changes; any thread may query.
 */
public final class LeadershipTracker {
  private static final Logger LOG = LoggerFactory.getLogger(LeadershipTracker.class);

  private final String ownName;
  private final LeaderLease lease;
  private final LeaderStickiness stickiness;
  private final LongSupplier currentTerm;
  private final BooleanSupplier leadsByNode;
  private final long electionNanos;
  private final HeartbeatRounds rounds;
  private final AtomicBoolean isRenewing = new AtomicBoolean();
  private final List<Consumer<Leadership>> listeners = new CopyOnWriteArrayList<>();
  private volatile Leadership leadership = new Leadership(0, null, false);
  private volatile @Nullable Lessor lessor;

  /**
   * @param currentTerm the term this member is in, as {@link LeaderLease} has it
   * @param leadsByNode returns whether JRaft's node leads, without waiting for its lock
   * @param electorates the voter sets that must confirm this member's leadership
   * @param workers may wait for JRaft's locks
   */
  public LeadershipTracker(
      String ownName,
      LeaderLease lease,
      LeaderStickiness stickiness,
      LongSupplier currentTerm,
      BooleanSupplier leadsByNode,
      Supplier<List<HeartbeatRounds.Electorate>> electorates,
      Replicators replicators,
      Executor workers,
      ScheduledExecutorService timer,
      int electionTimeoutMillis) {
    this.ownName = ownName;
    this.lease = lease;
    this.stickiness = stickiness;
    this.currentTerm = currentTerm;
    this.leadsByNode = leadsByNode;
    this.electionNanos = electionTimeoutMillis * 1_000_000L;
    this.rounds =
        new HeartbeatRounds(
            () -> lease.begin(ledTerm()),
            electorates,
            replicators,
            workers,
            timer,
            electionTimeoutMillis);
  }

  /** As {@link HeartbeatListener#acknowledged}. */
  public void acknowledged(Endpoint follower, long term, long sentNanos) {
    if (leadsStill(term) && lease.acknowledged(follower, term, sentNanos, rounds::isMajority)) {
      stickiness.leadershipProven(lease.window().nanos());
      // JRaft counts its interval from the answer, so on a slow network heartbeats are too rare.
      renewIfDue(term);
    } else if (lease.isOlderThanWindow(sentNanos) && leadsStill(term)) {
      // Only a round can widen the window.
      renewIfDue(term);
    }
  }

  private void renewIfDue(long term) {
    if (lease.isRoundDue() && isRenewing.compareAndSet(false, true)) {
      confirm(term, isConfirmed -> isRenewing.set(false));
    }
  }

  public Leadership leadership() {
    Leadership known = leadership;
    // Until it learns of a leader, a newly started member reports its persisted term.
    return known.term() == 0 ? new Leadership(currentTerm.getAsLong(), null, false) : known;
  }

  /** As {@link io.leasehold.raft.ReplicaMaintenance#followsLeader}. */
  public boolean followsLeader() {
    Leadership known = leadership;
    return known.leader() != null
        && stickiness.wasLastContactedIn(known.term())
        && stickiness.silenceNanos() < electionNanos;
  }

  public @Nullable Lessor lessor() {
    return lessor;
  }

  /** As {@link io.leasehold.raft.ReplicatedLog#onLeadershipChange}. */
  public void onChange(Consumer<Leadership> listener) {
    listeners.add(listener);
  }

  /** Records that this member leads. */
  void leads(Lessor promoted) {
    long term = promoted.term();
    Leadership own = new Leadership(term, ownName, true);
    lessor = promoted;
    leadership = own;
    lease.lead(term);
    stickiness.leadershipProven(lease.window().nanos());
    report(own);
  }

  /**
   * Records that this member does not lead.
   *
   * @param leader null when none is known
   */
  public void follows(long term, @Nullable String leader) {
    lease.drop();

    lessor = null;
    Leadership other = new Leadership(Math.max(term, leadership.term()), leader, false);
    leadership = other;
    report(other);
  }

  /**
   * Sets the recorded name of the current leader, which may have been unknown while this member was
   * catching up.
   */
  public void leaderIsNamed(String name) {
    Leadership known = leadership;
    if (!known.isLeader() && known.leader() != null && !known.leader().equals(name)) {
      Leadership named = new Leadership(known.term(), name, false);
      leadership = named;
      report(named);
    }
  }

  private void report(Leadership changed) {
    for (Consumer<Leadership> listener : listeners) {
      try {
        listener.accept(changed);
      } catch (RuntimeException e) {
        // A bug in the listener must not stop replication.
        LOG.error("a listener failed while handling leadership change {}", changed, e);
      }
    }
  }

  /** As {@link io.leasehold.raft.ReplicatedLog#isCertainlyLeader}. */
  public boolean isCertain(long term) {
    boolean isCertain = lease.isCertain(term);
    if (isCertain) {
      renewIfDue(term);
    }
    return isCertain;
  }

  /** As {@link io.leasehold.raft.ReplicatedLog#leaderBarrier}. */
  public void barrier(long term, Consumer<Boolean> done) {
    if (isCertain(term)) {
      done.accept(true);
    } else if (!leadsStill(term)) {
      done.accept(false);
    } else {
      confirm(term, done);
    }
  }

  /**
   * Runs a shared heartbeat round. A majority still in {@code term} when it responded had elected
   * no later leader when the round began. This member counts itself if it is still in that term
   * afterwards.
   */
  private void confirm(long term, Consumer<Boolean> done) {
    rounds.join(
        round -> {
          boolean confirmed = round.term() == term && leadsStill(term);
          if (confirmed) {
            lease.confirm(round);
            stickiness.leadershipProven(lease.window().nanos());
          }
          done.accept(confirmed);
        });
  }

  private boolean leadsStill(long term) {
    return ledTerm() == term && currentTerm.getAsLong() == term && leadsByNode.getAsBoolean();
  }

  /** Returns the term that this member leads, as far as it knows. */
  private long ledTerm() {
    Leadership known = leadership;
    return known.isLeader() ? known.term() : HeartbeatRounds.UNPROVEN;
  }
}
