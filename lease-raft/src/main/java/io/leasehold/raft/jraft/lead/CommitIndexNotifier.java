package io.leasehold.raft.jraft.lead;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.core.time.NanoClock;
import io.leasehold.raft.jraft.apply.ObservableCommitIndex;
import io.leasehold.raft.jraft.node.RaftSettings;
import io.leasehold.raft.jraft.rpc.AppendListener;
import io.leasehold.raft.jraft.rpc.Replicators;
import io.leasehold.raft.propose.ProposalBatcher;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies followers as soon as entries are committed. JRaft sends the commit index only with the
 * next entries or heartbeat, so on an idle cluster followers and their clients would see a change a
 * heartbeat interval late.
 *
 * <p>A notice is a heartbeat without a response: responses would wake more threads than the entry
 * did. It covers only entries that the follower has acknowledged. A slow follower is therefore
 * notified once it has stored the committed entries, and a follower that stores nothing is never
 * notified. No notice is sent while commands are queued for the next entry, which is sent as soon
 * as an earlier one is applied.
 *
 * <p>A follower without waiting clients gets no notices, and small entries do not carry the latest
 * commit index to it. It learns of commits from the next heartbeat, and applies them in one batch,
 * which costs far less than one at a time. Any thread; never blocks the caller.
 */
public final class CommitIndexNotifier implements AppendListener {
  private static final Logger LOG = LoggerFactory.getLogger(CommitIndexNotifier.class);

  /** No entry of the term that this member leads is known to be committed. */
  private static final long NONE = Long.MAX_VALUE;

  /**
   * How long a follower is notified after its last sign of a waiting client. This covers the
   * moments in which a client's request turns into a waiter or a watcher.
   */
  static final long AWAITED_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** With the next limit, this bounds what a follower's first reader waits for. */
  static final int POSTPONED_ENTRIES_MAX = 16;

  /** A request with more data always carries the latest commit index. */
  static final int POSTPONING_BYTES_MAX = 1024;

  private final NanoClock clock;
  private final Replicators replicators;
  private final PeerId self;
  private final ObservableCommitIndex observableIndex;
  private final ProposalBatcher proposals;
  private volatile Map<Endpoint, Follower> followers = Map.of();
  private volatile Led led = new Led(0, NONE, 0);

  /** Entries that had been appended when the last commit was observed. Apply thread. */
  private long appendedBefore;

  /**
   * A term that this member leads or led, and its commit index. They form one value, so a thread
   * delayed across a term change still sends a consistent pair. An index from another term could
   * make a follower unaware of that term commit an entry that was never committed.
   *
   * @param firstIndex all entries from this index to the commit index belong to the term
   */
  private record Led(long term, long firstIndex, long committedIndex) {
    Led with(long index) {
      return new Led(term, Math.min(firstIndex, index), index);
    }
  }

  /**
   * @param self the ID by which followers know this member
   * @param observableIndex advanced to each index sent to followers
   * @param proposals the source of the next entries
   */
  public CommitIndexNotifier(
      PeerId self,
      Replicators replicators,
      ObservableCommitIndex observableIndex,
      ProposalBatcher proposals,
      NanoClock clock) {
    this.clock = clock;
    this.replicators = replicators;
    this.self = self;
    this.observableIndex = observableIndex;
    this.proposals = proposals;
  }

  /** Sets the other voters and the learners; those that stay keep their progress. */
  public void followersAre(Collection<PeerId> peers) {
    Map<Endpoint, Follower> former = followers;
    followers =
        peers.stream()
            .map(peer -> former.getOrDefault(peer.getEndpoint(), new Follower(peer)))
            .collect(
                Collectors.toUnmodifiableMap(
                    follower -> follower.peer.getEndpoint(), Function.identity()));
  }

  /** As {@link io.leasehold.raft.directory.LogProgress#acknowledgedBy}. */
  public long acknowledgedBy(PeerId peer) {
    Follower follower = followers.get(peer.getEndpoint());
    return follower == null ? 0 : follower.acknowledged();
  }

  /** Begins a term as leader and discards follower progress from other terms. Apply thread. */
  public void startOver(long term) {
    led = new Led(term, NONE, 0);
    followers.values().forEach(Follower::startOver);
  }

  /**
   * Entries are committed and about to be applied. Followers are notified now only if one of their
   * clients is waiting. Otherwise local clients get their responses first, since waking followers
   * would compete for CPU time. Apply thread, on the leader.
   *
   * @param index an entry that is committed
   * @param term that entry's term
   * @param isAwaited whether another member has a client that waits for that entry
   */
  public void committed(long index, long term, boolean isAwaited) {
    note(index, term);
    appendedBefore = proposals.appended();
    if (isAwaited && proposals.queued() == 0) {
      followers.values().forEach(Follower::notifyIfDue);
    }
  }

  /**
   * Entries are applied and their proposers have been answered. Apply thread, on the leader, after
   * {@link #committed}.
   *
   * @param index the last of them
   * @param term that entry's term
   */
  public void applied(long index, long term) {
    note(index, term);
    // Entries appended since then, or about to be, carry the commit index.
    if (proposals.appended() == appendedBefore && proposals.queued() == 0) {
      followers.values().forEach(Follower::notifyIfDue);
    }
  }

  /** Notifies all followers, with or without waiting clients. Apply thread, on the leader. */
  public void notifyAllFollowers() {
    followers.values().forEach(Follower::awaitsCommits);
  }

  private void note(long index, long term) {
    if (term == led.term()) {
      led = led.with(index);
    }
  }

  @Override
  public AppendEntriesRequest prepare(Endpoint follower, AppendEntriesRequest request) {
    Follower to = followers.get(follower);
    if (to == null
        || request.getEntriesCount() == 0
        || request.getData().size() > POSTPONING_BYTES_MAX) {
      return request;
    }
    long index = to.indexToSend(request.getCommittedIndex());
    return index < request.getCommittedIndex()
        ? request.toBuilder().setCommittedIndex(index).build()
        : request;
  }

  @Override
  public void awaitsCommits(Endpoint follower) {
    Follower waiting = followers.get(follower);
    if (waiting != null) {
      waiting.awaitsCommits();
    }
  }

  @Override
  public void sent(Endpoint follower, long committed) {
    observableIndex.reaches(committed);
    Follower to = followers.get(follower);
    if (to != null) {
      to.sent(committed);
    }
  }

  @Override
  public void stored(Endpoint follower, long lastIndex) {
    Follower by = followers.get(follower);
    if (by != null) {
      by.stored(lastIndex);
    }
  }

  @Override
  public void lost(Endpoint follower) {
    Follower of = followers.get(follower);
    if (of != null) {
      of.lost();
    }
  }

  /** Tracks the index that one follower has stored, and the commit index sent to it. */
  private final class Follower {
    private final PeerId peer;

    @GuardedBy("this")
    private long storedIndex;

    @GuardedBy("this")
    private long notifiedIndex;

    private volatile long awaitedNanos = clock.nanoTime();

    Follower(PeerId peer) {
      this.peer = peer;
    }

    synchronized void startOver() {
      storedIndex = 0;
      notifiedIndex = 0;
      awaitedNanos = clock.nanoTime();
    }

    private boolean isAwaiting() {
      return clock.nanoTime() - awaitedNanos < AWAITED_NANOS;
    }

    void awaitsCommits() {
      boolean wasAwaiting = isAwaiting();
      awaitedNanos = clock.nanoTime();
      if (!wasAwaiting) {
        notifyIfDue();
      }
    }

    synchronized long indexToSend(long committed) {
      return isAwaiting() || committed - notifiedIndex > POSTPONED_ENTRIES_MAX
          ? committed
          : notifiedIndex;
    }

    synchronized long acknowledged() {
      return Math.min(storedIndex, led.committedIndex());
    }

    synchronized void sent(long committed) {
      notifiedIndex = Math.max(notifiedIndex, committed);
    }

    synchronized void lost() {
      notifiedIndex = 0;
    }

    void stored(long lastIndex) {
      synchronized (this) {
        storedIndex = Math.max(storedIndex, lastIndex);
      }
      notifyIfDue();
    }

    void notifyIfDue() {
      if (!isAwaiting()) {
        return;
      }
      Led inTerm = led;
      long due;
      synchronized (this) {
        due = Math.min(storedIndex, inTerm.committedIndex());
        // The term of an entry before this term's first entry is unknown here.
        if (due <= notifiedIndex || due < inTerm.firstIndex()) {
          return;
        }
        notifiedIndex = due;
      }
      observableIndex.reaches(due);
      try {
        replicators.sendOneWay(peer, notice(inTerm.term(), due));
      } catch (RuntimeException e) {
        // Not fatal for the apply thread: the next notice or heartbeat carries the index.
        LOG.warn("cannot send the commit index to {}", peer, e);
        lost();
      }
    }

    private AppendEntriesRequest notice(long term, long index) {
      return AppendEntriesRequest.newBuilder()
          .setGroupId(RaftSettings.GROUP)
          .setServerId(self.toString())
          .setPeerId(peer.toString())
          .setTerm(term)
          .setPrevLogIndex(index)
          .setPrevLogTerm(term)
          .setCommittedIndex(index)
          .build();
    }
  }
}
