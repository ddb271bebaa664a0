package io.leasehold.server.quota;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.Alarm;
import io.leasehold.core.command.Command;
import io.leasehold.core.state.AlarmRecord;
import io.leasehold.server.fake.RoutedReplicas;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests clearing the NOSPACE alarm of a member that is down. */
final class AbsentMemberAlarmsTest {
  private static final AlarmRecord ALARM_OF_N3 = new AlarmRecord(3, Alarm.NO_SPACE);

  @AutoClose private final RoutedReplicas members = new RoutedReplicas("n1", "n2", "n3");
  private final AtomicLong nanos = new AtomicLong();

  private AbsentMemberAlarms alarms(String name) {
    return new AbsentMemberAlarms(
        member -> Long.parseLong(member.substring(1)),
        members.replica(name),
        members.replica(name),
        members.router(name),
        nanos::get);
  }

  private void raise(long memberId, Alarm alarm) {
    members.apply("n1", new Command.SetAlarm(memberId, alarm, true));
  }

  /** Checks now and again after so long, and waits until what was proposed is applied. */
  private void checkTwice(AbsentMemberAlarms alarms, long afterNanos) {
    alarms.check();
    nanos.addAndGet(afterNanos);
    alarms.check();
    // Whatever was proposed before stands before this in the log.
    members.apply("n1", new Command.SetAlarm(100, Alarm.NO_SPACE, false));
  }

  @Test
  void theLeaderEndsTheAlarmOfAMemberThatStaysAway() {
    raise(3, Alarm.NO_SPACE);
    members.replica("n1").answering("n1", "n2");
    AbsentMemberAlarms alarms = alarms("n1");
    checkTwice(alarms, AbsentMemberAlarms.ABSENT_NANOS - 1);
    assertThat(members.replica("n1").alarms()).containsExactly(ALARM_OF_N3);
    nanos.incrementAndGet();
    alarms.check();
    await().until(() -> members.replica("n1").alarms().isEmpty());
  }

  @Test
  void alarmOfAResponsiveMemberIsKept() {
    raise(3, Alarm.NO_SPACE);
    AbsentMemberAlarms alarms = alarms("n1");
    checkTwice(alarms, 2 * AbsentMemberAlarms.ABSENT_NANOS);
    assertThat(members.replica("n1").alarms()).containsExactly(ALARM_OF_N3);

    // One that came back in between is not taken for one that was away all the time.
    members.replica("n1").answering("n1", "n2");
    alarms.check();
    members.replica("n1").answering("n1", "n2", "n3");
    checkTwice(alarms, AbsentMemberAlarms.ABSENT_NANOS);
    members.replica("n1").answering("n1", "n2");
    checkTwice(alarms, AbsentMemberAlarms.ABSENT_NANOS - 1);
    assertThat(members.replica("n1").alarms()).containsExactly(ALARM_OF_N3);
  }

  @Test
  void followerDisarmsNoAlarm() {
    raise(3, Alarm.NO_SPACE);
    members.replica("n2").answering("n1", "n2");
    checkTwice(alarms("n2"), 2 * AbsentMemberAlarms.ABSENT_NANOS);
    assertThat(members.replica("n1").alarms()).containsExactly(ALARM_OF_N3);
  }

  @Test
  void otherAlarmsStay() {
    raise(3, Alarm.CORRUPT);
    raise(99, Alarm.NO_SPACE);
    members.replica("n1").answering("n1", "n2");
    checkTwice(alarms("n1"), 2 * AbsentMemberAlarms.ABSENT_NANOS);
    assertThat(members.replica("n1").alarms())
        .containsExactlyInAnyOrder(
            new AlarmRecord(3, Alarm.CORRUPT), new AlarmRecord(99, Alarm.NO_SPACE));
  }
}
