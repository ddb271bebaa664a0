package io.leasehold.server.insight.events;

import io.leasehold.api.v1.Event;
import io.leasehold.api.v1.Hold;
import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.event.ClusterEvent;
import io.leasehold.core.event.EndCause;
import io.leasehold.core.event.EventPosition;
import io.leasehold.core.event.TimedEvent;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.server.insight.holders.ClusterLastRenewals;
import io.leasehold.server.insight.holders.HolderMessages;
import io.leasehold.server.insight.holders.LeasedKey;
import io.leasehold.server.insight.holders.Visibility;
import io.leasehold.server.keys.HandOverMessages;
import io.leasehold.server.keys.KeyMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Converts recorded lease, lock and member events to API messages, filtered to what a user may see.
 * Reads keys; any thread.
 */
final class EventFeed {

  private final ReplicatedState state;
  private final RecentEventBuffer journal;
  private final HolderMessages messages;

  EventFeed(ReplicatedState state, RecentEventBuffer journal) {
    this.state = state;
    this.journal = journal;
    this.messages = new HolderMessages(state.leases());
  }

  /**
   * Events for a user.
   *
   * @param next position to resume from
   * @param isMissing whether earlier events were discarded
   */
  record Batch(List<Event> events, EventPosition next, boolean isMissing) {}

  /** Returns the position after the latest event. */
  EventPosition end() {
    return new EventPosition(journal.lastIndex(), Integer.MAX_VALUE);
  }

  /** Returns all events after a position that a user may see. */
  Batch behind(EventPosition position, Visibility visibility) {
    try (KeyReadTransaction view = state.openKeys()) {
      RecentEventBuffer.Behind behind = journal.behind(position, view.revision());
      QueueEvents queues = new QueueEvents(view, state, behind.events());
      List<Event> events = new ArrayList<>();
      EventPosition last = behind.start();
      for (TimedEvent timed : behind.events()) {
        add(timed, queues.redo(timed.event()), visibility, events);
        last = timed.position();
      }
      events.replaceAll(event -> withMissedHandOver(event, behind.overdue()));
      return new Batch(events, last, behind.isMissing());
    }
  }

  /** Marks the hold that an expiry ended, if its holder had missed the deadline of a hand-over. */
  private static Event withMissedHandOver(Event event, Set<Long> overdue) {
    Hold ended = event.hasFormer() ? event.getFormer() : event.getHold();
    if (event.getCause() != io.leasehold.api.v1.EndCause.EXPIRED
        || !overdue.contains(ended.getLeaseId())) {
      return event;
    }
    Hold marked = ended.toBuilder().setMissedHandOver(true).build();
    return (event.hasFormer()
            ? event.toBuilder().setFormer(marked)
            : event.toBuilder().setHold(marked))
        .build();
  }

  private void add(
      TimedEvent timed,
      List<QueueEvents.Change> changes,
      Visibility visibility,
      List<Event> events) {
    ClusterEvent event = timed.event();
    if (event instanceof ClusterEvent.LeaseGranted granted) {
      LeasedKey leased = new LeasedKey(granted.leaseId(), granted.holder(), LeasedKey.NO_KEY);
      addLease(begin(timed, Event.Type.LEASE_GRANTED), leased, visibility, events);
    } else if (event instanceof ClusterEvent.LeaseEnded end) {
      Event.Type type =
          end.cause() == EndCause.EXPIRED ? Event.Type.LEASE_EXPIRED : Event.Type.LEASE_REVOKED;
      LeasedKey leased =
          new LeasedKey(
              end.leaseId(),
              end.holder(),
              end.keys().isEmpty() ? LeasedKey.NO_KEY : end.keys().get(0));
      Event.Builder message = ended(begin(timed, type), end.cause(), end.by());
      addLease(message, leased, visibility, events);
    } else if (event instanceof ClusterEvent.HandOverAsked asked) {
      addHandOver(timed, asked, visibility, events);
    } else if (event instanceof ClusterEvent.LeaderChanged changed) {
      events.add(
          begin(timed, Event.Type.LEADER_CHANGED)
              .setMember(changed.leader())
              .setTerm(changed.term())
              .build());
    } else if (event instanceof ClusterEvent.MemberRegistered registered) {
      events.add(begin(timed, Event.Type.MEMBER_CHANGED).setMember(registered.member()).build());
    } else if (event instanceof ClusterEvent.MemberLeft left) {
      events.add(begin(timed, Event.Type.MEMBER_LEFT).setMember(left.member()).build());
    } else if (event instanceof ClusterEvent.StateRestored) {
      events.add(
          ended(begin(timed, Event.Type.RESTORED_CLUSTER), EndCause.RESTORED, ClientIdentity.NONE)
              .build());
    }
    for (QueueEvents.Change change : changes) {
      addChange(timed, change, visibility, events);
    }
  }

  private void addHandOver(
      TimedEvent timed,
      ClusterEvent.HandOverAsked asked,
      Visibility visibility,
      List<Event> events) {
    LeasedKey leased = new LeasedKey(asked.leaseId(), asked.holder(), asked.key());
    if (visibility.isVisible(leased)) {
      events.add(
          begin(
                  timed,
                  asked.isOverdue() ? Event.Type.HAND_OVER_OVERDUE : Event.Type.HAND_OVER_REQUESTED)
              .setName(KeyMessages.field(leased.role().name()))
              .setHold(
                  messages.hold(leased, ClusterLastRenewals.NONE).toBuilder()
                      .setHandOver(HandOverMessages.pending(asked.request())))
              .setByUser(asked.request().by().user())
              .setByAddress(asked.request().by().address())
              .build());
    }
  }

  private void addLease(
      Event.Builder message, LeasedKey leased, Visibility visibility, List<Event> events) {
    if (visibility.isVisible(leased) || visibility.isOwn(leased.holder())) {
      events.add(message.setHold(messages.hold(leased, ClusterLastRenewals.NONE)).build());
    }
  }

  private void addChange(
      TimedEvent timed, QueueEvents.Change change, Visibility visibility, List<Event> events) {
    LeasedKey former = ifVisible(change.former(), visibility);
    LeasedKey now = ifVisible(change.now(), visibility);
    if (former == null && now == null) {
      return;
    }
    Event.Builder message =
        begin(
                timed,
                former == null
                    ? Event.Type.ACQUIRED
                    : now == null ? Event.Type.RELEASED : Event.Type.HANDED_OVER)
            .setName(KeyMessages.field(change.name()));
    if (now != null) {
      message.setHold(messages.hold(now, ClusterLastRenewals.NONE));
    }
    if (former != null) {
      message.setFormer(messages.hold(former, ClusterLastRenewals.NONE));
      ended(message, causeOf(timed.event()), byOf(timed.event()));
    }
    events.add(message.build());
  }

  private static @Nullable LeasedKey ifVisible(@Nullable LeasedKey key, Visibility visibility) {
    return key != null && visibility.isVisible(key) ? key : null;
  }

  private static Event.Builder begin(TimedEvent timed, Event.Type type) {
    return Event.newBuilder()
        .setPosition(position(timed.position()))
        .setType(type)
        .setMillis(timed.timeMillis());
  }

  static io.leasehold.api.v1.EventPosition position(EventPosition position) {
    return io.leasehold.api.v1.EventPosition.newBuilder()
        .setIndex(position.index())
        .setOrdinal(position.ordinal())
        .build();
  }

  private static Event.Builder ended(
      Event.Builder message, @Nullable EndCause cause, ClientIdentity by) {
    return cause == null
        ? message
        : message
            .setCause(HolderMessages.cause(cause))
            .setByUser(by.user())
            .setByAddress(by.address());
  }

  private static @Nullable EndCause causeOf(ClusterEvent event) {
    if (event instanceof ClusterEvent.LeaseEnded end) {
      return end.cause();
    }
    return event instanceof ClusterEvent.KeyDetached lost ? lost.cause() : null;
  }

  private static ClientIdentity byOf(ClusterEvent event) {
    if (event instanceof ClusterEvent.LeaseEnded end) {
      return end.by();
    }
    return event instanceof ClusterEvent.KeyDetached lost ? lost.by() : ClientIdentity.NONE;
  }
}
