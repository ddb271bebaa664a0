package io.leasehold.server.insight.events;

import io.leasehold.api.v1.Event;
import io.leasehold.api.v1.EventsRequest;
import io.leasehold.api.v1.EventsResponse;
import io.leasehold.core.event.EntryEvents;
import io.leasehold.core.event.EventPosition;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.raft.ReplicaMaintenance;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.server.insight.holders.AtRiskLeases;
import io.leasehold.server.insight.holders.Visibility;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams lease, lock and member events to subscribers, on one thread that polls several times a
 * second while there are any. A slow subscriber blocks nothing: its pending events stay in the
 * journal.
 */
public final class EventStreams {
  private static final Logger LOG = LoggerFactory.getLogger(EventStreams.class);

  private static final long LOOK_MILLIS = 50;

  /** How often the leader is asked which leases are at risk. */
  private static final int POLLS_PER_RISK_CHECK = 20;

  private static final int POLLS_PER_PROGRESS = 20;

  /** Maximum subscribers per member. */
  private static final int STREAMS_MAX = 200;

  /** Events in one message. */
  private static final int MESSAGE_EVENTS_MAX = 100;

  private final ReplicaMaintenance maintenance;
  private final RecentEventBuffer journal;
  private final EventFeed feed;
  private final AtRiskLeases atRisk;
  private final Set<Stream> streams = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean isLookPlanned = new AtomicBoolean();
  private volatile @Nullable ScheduledExecutorService thread;
  private int looks;

  public EventStreams(ReplicatedState state, ReplicaMaintenance maintenance, AtRiskLeases atRisk) {
    this.maintenance = maintenance;
    this.journal = new RecentEventBuffer(maintenance.status().appliedIndex());
    this.feed = new EventFeed(state, journal);
    this.atRisk = atRisk;
  }

  public void start(ScheduledExecutorService on) {
    thread = on;
    planLook();
  }

  private void planLook() {
    ScheduledExecutorService on = thread;
    if (on != null && !streams.isEmpty() && isLookPlanned.compareAndSet(false, true)) {
      try {
        var unused = on.schedule(this::look, LOOK_MILLIS, TimeUnit.MILLISECONDS);
      } catch (RejectedExecutionException e) {
        LOG.debug("the member is stopping", e);
      }
    }
  }

  /** Buffers the events of an entry. On the apply thread. */
  public void applied(EntryEvents events) {
    journal.add(events);
  }

  /** Records that a snapshot has replaced the state, and that its events were not delivered. */
  public void skipped() {
    journal.startOver(maintenance.status().appliedIndex());
  }

  /**
   * Sends the events that a request names, until the sink is closed.
   *
   * @return whether there was capacity for another subscriber
   */
  public boolean follow(EventsRequest request, Visibility visibility, EventSink sink) {
    if (streams.size() >= STREAMS_MAX) {
      return false;
    }
    streams.add(new Stream(request, visibility, sink));
    planLook();
    return true;
  }

  public boolean hasStreams() {
    return !streams.isEmpty();
  }

  private EventPosition beginning(EventsRequest request) {
    if (request.getLast() > 0) {
      return EventPosition.START;
    }
    return request.hasAfter()
        ? new EventPosition(request.getAfter().getIndex(), request.getAfter().getOrdinal())
        : feed.end();
  }

  @SuppressWarnings("ModifyCollectionInEnhancedForLoop") // the set allows it
  private void look() {
    streams.removeIf(stream -> stream.sink.isClosed());
    isLookPlanned.set(false);
    planLook();
    if (++looks % POLLS_PER_RISK_CHECK == 0) {
      checkRisks();
    }
    for (Stream stream : streams) {
      try {
        stream.advance();
      } catch (StateStoreException e) {
        LOG.debug("the state is being replaced; the events come with the next look", e);
      } catch (RuntimeException e) {
        LOG.warn("a stream of events is given up", e);
        streams.remove(stream);
        stream.sink.failed();
      }
    }
  }

  private void checkRisks() {
    try {
      atRisk.check(found -> streams.forEach(stream -> stream.addAtRisk(found)));
    } catch (RuntimeException e) {
      LOG.warn("leases at risk cannot be found", e);
    }
  }

  /** One subscriber's stream. Advanced by one thread. */
  private final class Stream {
    private final Visibility visibility;
    private final EventSink sink;

    /** Events buffered until the subscriber reads. */
    private final Deque<Event> waiting = new ArrayDeque<>();

    /** The requested event types; empty for all. */
    private final Set<Event.Type> types;

    private final boolean notifiesProgress;
    private EventPosition position;

    /** Number of retained events requested; 0 once they are found, or if all are requested. */
    private int last;

    Stream(EventsRequest request, Visibility visibility, EventSink sink) {
      this.types = Set.copyOf(request.getTypesList());
      this.last = request.getLast();
      this.notifiesProgress = request.getProgressNotify();
      this.position = beginning(request);
      this.visibility = visibility;
      this.sink = sink;
    }

    private boolean isWanted(Event.Type type) {
      return types.isEmpty() || types.contains(type);
    }

    void addAtRisk(Function<Visibility, List<Event.Builder>> found) {
      synchronized (waiting) {
        if (waiting.size() < MESSAGE_EVENTS_MAX) {
          // These events follow all those up to the stream's position.
          found.apply(visibility).stream()
              .filter(event -> isWanted(event.getType()))
              .forEach(
                  event -> waiting.add(event.setPosition(EventFeed.position(position)).build()));
        }
      }
    }

    void advance() {
      while (sink.isReady() && !sink.isClosed()) {
        EventsResponse.Builder message = EventsResponse.newBuilder();
        synchronized (waiting) {
          if (waiting.isEmpty()) {
            EventFeed.Batch batch = feed.behind(position, visibility);
            position = batch.next();
            waiting.addAll(wanted(batch.events()));
            // If only the last events were requested, earlier ones do not count as missing.
            message.setMissed(batch.isMissing() && last == 0);
            last = 0;
          }
          message.addAllEvents(nextEvents());
        }
        if (message.getEventsCount() == 0 && !message.getMissed()) {
          if (notifiesProgress && looks % POLLS_PER_PROGRESS == 0) {
            sink.send(message.setProgress(EventFeed.position(position)).build());
          }
          sink.caughtUp();
          return;
        }
        sink.send(message.build());
      }
    }

    private List<Event> wanted(List<Event> events) {
      List<Event> wanted = events.stream().filter(event -> isWanted(event.getType())).toList();
      return last > 0 && last < wanted.size()
          ? wanted.subList(wanted.size() - last, wanted.size())
          : wanted;
    }

    /**
     * Takes the next events. Those at the same position stay together, so that an interruption
     * loses none.
     */
    private List<Event> nextEvents() {
      List<Event> next = new ArrayList<>();
      while (!waiting.isEmpty()) {
        Event first = waiting.element();
        boolean isFull = next.size() >= MESSAGE_EVENTS_MAX;
        if (isFull && !next.get(next.size() - 1).getPosition().equals(first.getPosition())) {
          break;
        }
        next.add(waiting.remove());
      }
      return next;
    }
  }
}
