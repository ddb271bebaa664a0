package io.leasehold.server.quota;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.Alarm;
import io.leasehold.core.command.Command;
import io.leasehold.core.state.AlarmRecord;
import io.leasehold.server.fake.RoutedReplicas;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests who clears the NOSPACE alarm, and when. */
final class NoSpaceAlarmTest {
  private static final long MEMBER_ID = 5;
  private static final long QUOTA_BYTES = 1 << 20;
  private static final AlarmRecord ALARM = new AlarmRecord(MEMBER_ID, Alarm.NO_SPACE);

  @AutoClose private final RoutedReplicas members = new RoutedReplicas("n1");

  private SpaceQuota quota(boolean endsAlarm) {
    return members.quota("n1", MEMBER_ID, QUOTA_BYTES, endsAlarm);
  }

  private void takes(SpaceQuota quota, long bytes) {
    members.replica("n1").stateBytes(bytes);
    quota.check();
  }

  private boolean isRaised() {
    return members.replica("n1").alarms().contains(ALARM);
  }

  /** What a client asks for. */
  private void set(boolean isRaised) {
    members.apply("n1", new Command.SetAlarm(MEMBER_ID, Alarm.NO_SPACE, isRaised));
  }

  /** Whatever was proposed before stands before this in the log. */
  private void awaitApplied() {
    members.apply("n1", new Command.SetAlarm(MEMBER_ID + 1, Alarm.NO_SPACE, false));
  }

  @Test
  void alarmEndsWhenThereIsSpaceAgain() {
    SpaceQuota quota = quota(true);
    takes(quota, QUOTA_BYTES + 1);
    await().until(this::isRaised);
    takes(quota, QUOTA_BYTES - 1);
    awaitApplied();
    assertThat(isRaised()).as("there is hardly any room").isTrue();
    await()
        .until(
            () -> {
              takes(quota, QUOTA_BYTES / 2);
              return !isRaised();
            });
  }

  @Test
  void alarmRaisedByAClientStays() {
    SpaceQuota quota = quota(true);
    quota.caughtUp();
    set(true);
    takes(quota, 1000);
    awaitApplied();
    assertThat(isRaised()).isTrue();
  }

  @Test
  void alarmRaisedByAClientAfterAQuotaAlarmStays() {
    SpaceQuota quota = quota(true);
    takes(quota, QUOTA_BYTES + 1);
    await().until(this::isRaised);
    takes(quota, QUOTA_BYTES);
    set(false);
    takes(quota, QUOTA_BYTES);
    set(true);
    takes(quota, 1000);
    awaitApplied();
    assertThat(isRaised()).isTrue();
  }

  @Test
  void alarmRaisedByAClientAfterAFailedQuotaAlarmStays() {
    SpaceQuota quota = quota(true);
    members.replica("n1").loseLeader();
    takes(quota, QUOTA_BYTES + 1);
    members.passDeadlines();
    members.elect("n1");
    takes(quota, 1000);
    awaitApplied();
    assertThat(isRaised()).isFalse();
    set(true);
    takes(quota, 1000);
    awaitApplied();
    assertThat(isRaised()).isTrue();
  }

  @Test
  void alarmEndsAfterARestartOfTheMemberThatRaisedIt() {
    set(true);
    SpaceQuota restarted = quota(true);
    takes(restarted, 1000);
    awaitApplied();
    assertThat(isRaised()).as("this member may not know yet that it was ended").isTrue();
    restarted.caughtUp();
    takes(restarted, 1000);
    await().until(() -> !isRaised());
  }

  @Test
  void alarmStaysWithoutAutoCompaction() {
    SpaceQuota quota = quota(false);
    takes(quota, QUOTA_BYTES + 1);
    await().until(this::isRaised);
    takes(quota, 1000);
    awaitApplied();
    assertThat(isRaised()).isTrue();
  }
}
