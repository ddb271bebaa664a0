package io.leasehold.raft;

import io.leasehold.core.lessor.Lessor;
import io.leasehold.core.log.CommandLog;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Proposes commands to the Raft log, orders reads after it, and reports who leads and votes.
 *
 * <p>Any thread; nothing blocks. Callbacks run on the engine's threads and must not block.
 */
public interface ReplicatedLog extends CommandLog {
  /**
   * Returns the lessor, when this member leads and has been promoted, else null. A caller that acts
   * on it later passes {@link Lessor#term()} along, so that leadership lost in between is noticed.
   */
  @Nullable Lessor lessor();

  /** Returns the leadership as this member sees it now. */
  Leadership leadership();

  /**
   * Calls the listener after each change of what {@link #leadership} or {@link #lessor} return, in
   * order.
   */
  void onLeadershipChange(Consumer<Leadership> listener);

  /**
   * Returns whether this member certainly led {@code term} at some moment within this call (rule
   * S6). False means "not known": ask for {@link #leaderBarrier}. Costs a clock read and two
   * volatile reads.
   */
  boolean isCertainlyLeader(long term);

  /**
   * Calls back with true once this member is known to have led {@code term} at some moment after
   * this call, or false if that cannot be confirmed. Concurrent calls share heartbeat rounds.
   */
  void leaderBarrier(long term, Consumer<Boolean> done);

  /**
   * Calls back once this member has applied everything that was committed anywhere before this
   * call, so that a read of local state is linearizable; false when that cannot be established (no
   * leader, timeout). Concurrent calls share rounds.
   */
  void readBarrier(Consumer<Boolean> done);

  /**
   * Calls back once this member has applied the entry at {@code index}, at once if it already has.
   */
  void whenApplied(long index, Runnable done);

  /**
   * Sets the test of whether a client of this member waits for commits. While no client does, a
   * follower applies entries up to a heartbeat interval later, unless a read barrier needs them.
   *
   * @param hasWaiters called for each response to the leader; must not block
   */
  void reportWaiters(BooleanSupplier hasWaiters);

  /** Sets the listener for applied entries, replacing any previous one. */
  void onApply(EntryListener listener);

  /** Returns the names of members that may vote now, in order, as far as this member knows. */
  List<String> voters();

  /**
   * Returns the names of the voters that have answered this member within an election timeout, in
   * order, itself included; none when it does not lead.
   */
  List<String> answeringVoters();

  /**
   * Starts a leadership transfer to the named member; returns false if this member is not the
   * leader or cannot transfer. The transfer may still fail if the target is down or too far behind.
   */
  boolean transferLeadership(String member);

  /**
   * Transfers leadership to any other voter, and waits until that leads, for {@code timeout} at
   * most. Does nothing if this member is not the leader, or the timeout is zero. Blocks.
   */
  void resign(Duration timeout);
}
