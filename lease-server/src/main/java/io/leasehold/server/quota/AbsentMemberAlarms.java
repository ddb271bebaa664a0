package io.leasehold.server.quota;

import io.leasehold.core.command.Alarm;
import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Command;
import io.leasehold.core.state.AlarmRecord;
import io.leasehold.core.state.MemberRecord;
import io.leasehold.core.time.NanoClock;
import io.leasehold.raft.ReplicatedLog;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.server.route.Reply;
import io.leasehold.server.route.RequestRouter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Clears the NOSPACE alarms of members that are down, while this member leads. They cannot do so
 * themselves, and the other members have space. A member that is still full when it returns raises
 * its alarm again.
 *
 * <p>Checks twice a second, on the executor; responses arrive on other threads. One proposal at a
 * time.
 */
public final class AbsentMemberAlarms {
  private static final Logger LOG = LoggerFactory.getLogger(AbsentMemberAlarms.class);
  private static final long CHECK_MILLIS = 500;

  /** Longer than a restart takes, after which the member decides for itself. */
  static final long ABSENT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final ToLongFunction<String> memberIds;
  private final ReplicatedLog log;
  private final ReplicatedState state;
  private final RequestRouter router;
  private final NanoClock clock;
  private final AtomicBoolean isEnding = new AtomicBoolean();

  /** When members with an alarm were first found absent, by ID: at most one entry a member. */
  private final Map<Long, Long> absentSinceNanos = new HashMap<>();

  /**
   * @param memberIds returns the ID under which the alarms of a member are raised
   */
  public AbsentMemberAlarms(
      ToLongFunction<String> memberIds,
      ReplicatedLog log,
      ReplicatedState state,
      RequestRouter router,
      NanoClock clock) {
    this.memberIds = memberIds;
    this.log = log;
    this.state = state;
    this.router = router;
    this.clock = clock;
  }

  /** Starts the checks. Call once. */
  public void start(ScheduledExecutorService executor) {
    var unused =
        executor.scheduleWithFixedDelay(
            this::check, CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Clears the alarm of a member that has been absent long enough. Runs on the executor. */
  void check() {
    try {
      Set<Long> absent = absentWithAlarm();
      absentSinceNanos.keySet().retainAll(absent);
      long nowNanos = clock.nanoTime();
      for (long memberId : absent) {
        Long since = absentSinceNanos.putIfAbsent(memberId, nowNanos);
        if (since != null
            && nowNanos - since >= ABSENT_NANOS
            && isEnding.compareAndSet(false, true)) {
          end(memberId);
        }
      }
    } catch (RuntimeException e) {
      LOG.warn("cannot check the alarms of unreachable members: {}", e.toString());
    }
  }

  private Set<Long> absentWithAlarm() {
    Set<Long> absent = new HashSet<>();
    List<AlarmRecord> alarms = state.alarms();
    if (alarms.isEmpty()) {
      return absent;
    }
    List<String> answering = log.answeringVoters();
    if (answering.isEmpty()) {
      return absent; // this member does not lead
    }
    for (MemberRecord member : state.members()) {
      long memberId = memberIds.applyAsLong(member.name());
      if (!answering.contains(member.name())
          && alarms.contains(new AlarmRecord(memberId, Alarm.NO_SPACE))) {
        absent.add(memberId);
      }
    }
    return absent;
  }

  private void end(long memberId) {
    LOG.info(
        "member {} has a NOSPACE alarm and does not answer: clearing the alarm",
        Long.toHexString(memberId));
    router.propose(
        ClientIdentity.MEMBER,
        new Command.SetAlarm(memberId, Alarm.NO_SPACE, false),
        Reply.of(
            outcome -> isEnding.set(false),
            why -> {
              LOG.warn("cannot clear the NOSPACE alarm of an unreachable member: {}", why);
              isEnding.set(false);
            }));
  }
}
