package io.leasehold.server.insight.holders;

import io.leasehold.api.v1.Hold;
import io.leasehold.api.v1.HoldKind;
import io.leasehold.api.v1.HoldsResponse;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.state.LockNotes;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.server.keys.KeyMessages;
import java.util.List;

/** Converts the groups of one listing to messages, with the state of each key. One thread. */
final class GroupMessages {
  /**
   * Maximum keys below a name, beyond those of its queue, that are read to find one that its oldest
   * key waits for.
   */
  private static final int PEEKED_MAX = 16;

  private final ReplicatedState state;
  private final KeyReadTransaction view;
  private final Visibility visibility;
  private final CurrentKeys present;
  private final HolderMessages messages;
  private final LockNotes notes;
  private final WaitRule rule;

  GroupMessages(ReplicatedState state, KeyReadTransaction view, Visibility visibility) {
    this.state = state;
    this.view = view;
    this.visibility = visibility;
    this.present = new CurrentKeys(state.leases());
    this.messages = new HolderMessages(state.leases());
    this.notes = state.locks().notes();
    this.rule = WaitRule.of(state.clusterVersion());
  }

  /** A group's message, and the first of its holds. */
  record Described(HoldsResponse.Group.Builder message, LeasedKey first) {}

  Described describe(NameGroup group) {
    HoldsResponse.Group.Builder message =
        HoldsResponse.Group.newBuilder()
            .setName(KeyMessages.field(group.id().name()))
            .setKind(group.tally().kind())
            .setCount(group.tally().keys());
    List<LeasedKey> listed = group.id().isService() ? group.first() : addWaiters(group, message);
    for (LeasedKey leased : listed) {
      HoldKind kind = leased.role().kind();
      boolean valuesChange = kind == HoldKind.SERVICE || kind == HoldKind.ELECTION;
      message.addHolds(hold(valuesChange ? present.withValue(view, leased) : leased));
    }
    HolderMessages.addNote(notes, message.getHoldsBuilder(0));
    return new Described(message, listed.get(0));
  }

  Hold hold(LeasedKey leased) {
    return messages.hold(leased, ClusterLastRenewals.NONE);
  }

  /** Adds what is known about the waiters, and returns the first keys with their states. */
  private List<LeasedKey> addWaiters(NameGroup group, HoldsResponse.Group.Builder message) {
    ByteArray name = group.id().name();
    if (!visibility.mayRead(CurrentKeys.below(name))) {
      return LockQueue.ofSome(group.first()).keys();
    }
    LockQueue queue = LockQueue.of(view, state, group.first(), foreign(group));
    List<LeasedKey> listed = queue.keys();
    int count = group.tally().keys();
    if (queue.firstWaiter() == null && count > listed.size() && group.tally().contenders() > 0) {
      // A writer may wait behind more readers than were kept.
      CurrentKeys.Keys all = present.ofName(view, name, any -> true, CurrentKeys.VISITED_MAX);
      queue = LockQueue.of(view, state, all.rivals(), all.foreign());
    }
    int waiting = queue.waiting();
    message.setWaiting(waiting == 0 ? 0 : waiting + count - queue.keys().size());
    LeasedKey waiter = queue.firstWaiter();
    if (waiter != null) {
      message.setWaitingSinceMillis(CurrentKeys.withTime(view, waiter).key().sinceMillis());
    }
    if (queue.blocked() != null) {
      message.setBlocker(HolderMessages.blocker(queue.blocked()));
    }
    return listed;
  }

  private ForeignKeys foreign(NameGroup group) {
    ForeignKeys known = group.foreign();
    if (known != null) {
      return known;
    }
    ByteArray name = group.id().name();
    return group.tally().mayBeBlocked(rule)
        ? present
            .ofName(
                view,
                name,
                any -> false,
                Math.min(group.tally().keys() + PEEKED_MAX, CurrentKeys.VISITED_MAX))
            .foreign()
        : new ForeignKeys(name);
  }
}
