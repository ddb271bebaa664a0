package io.leasehold.server.history;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.Alarm;
import io.leasehold.core.command.Command;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.server.fake.RoutedReplicas;
import io.leasehold.server.quota.SpaceQuota;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests how a member reclaims space before and after it reaches its quota. */
final class SpaceReclaimerTest {
  private static final long QUOTA_BYTES = 64 << 10;
  private static final int VALUE_BYTES = 1 << 10;
  private static final int PUTS = 40;

  /** An eighth of the quota, where each value is written twice. */
  private static final long PUTS_KEPT = QUOTA_BYTES / 8 / (2 * VALUE_BYTES);

  @AutoClose private final RoutedReplicas members = new RoutedReplicas("n1", "n2");
  private final AtomicLong nanos = new AtomicLong();

  /** What a member has of its own. */
  private record Member(SpaceQuota quota, SpaceReclaimer reclaimer) {}

  private Member member(String name, long memberId) {
    HistoryGrowth growth = new HistoryGrowth();
    members.replica(name).onKeyChange(growth);
    SpaceQuota quota = members.quota(name, memberId, QUOTA_BYTES, true);
    return new Member(
        quota,
        new SpaceReclaimer(
            name,
            members.replica(name),
            members.router(name),
            quota,
            growth,
            nanos::get,
            Runnable::run));
  }

  private void check(String name, Member member) {
    member.reclaimer().check(members.replica(name).revision());
  }

  /** Checks now and when even the last member has its turn. */
  private void checkUntilTurn(String name, Member member) {
    check(name, member);
    nanos.addAndGet(SpaceReclaimer.TURN_NANOS);
    check(name, member);
  }

  /** Writes one key again and again, checks after each time, and returns the newest revision. */
  private long write(String name, Member member) {
    long newest = 0;
    for (int i = 0; i < PUTS; i++) {
      newest = members.put(name, "a", VALUE_BYTES);
      check(name, member);
    }
    return newest;
  }

  private void takes(String name, Member member, long bytes) {
    members.replica(name).stateBytes(bytes);
    member.quota().check();
  }

  @Test
  void belowHalfOfTheQuotaNothingIsDone() {
    Member member = member("n1", 1);
    takes("n1", member, QUOTA_BYTES / 2 - 1);
    long none = members.compactedRevision("n1");
    long newest = write("n1", member);
    // Had there been a compaction, it would stand before this put in the log.
    assertThat(members.put("n1", "a", 1)).isGreaterThan(newest);
    assertThat(members.compactedRevision("n1")).isEqualTo(none);
    assertThat(members.replica("n1").defragmentations()).isZero();
  }

  @Test
  void aboveHalfOfTheQuotaAllButRecentHistoryIsCompacted() {
    Member member = member("n1", 1);
    long newest = write("n1", member);
    members.replica("n1").defragmentedBytes(QUOTA_BYTES / 4);
    takes("n1", member, QUOTA_BYTES / 2);
    checkUntilTurn("n1", member);
    await().until(() -> member.quota().usedBytes() == QUOTA_BYTES / 4);
    assertThat(members.compactedRevision("n1"))
        .isBetween(newest - 2 * PUTS_KEPT, newest - PUTS_KEPT + 1);

    // What is left is no reason for another run.
    newest = write("n1", member);
    assertThat(members.replica("n1").defragmentations()).isEqualTo(1);
    assertThat(members.compactedRevision("n1")).isLessThan(newest - PUTS);
  }

  @Test
  void followerThatRunsShortOfSpaceHasHistoryCompacted() {
    Member follower = member("n2", 2);
    long newest = write("n2", follower);
    members.replica("n2").defragmentedBytes(1000);
    takes("n2", follower, QUOTA_BYTES / 2);
    check("n2", follower);
    await().until(() -> members.replica("n2").defragmentations() == 1);
    assertThat(members.compactedRevision("n2")).isGreaterThan(newest - 2 * PUTS_KEPT);
    assertThat(members.replica("n1").defragmentations()).isZero();
  }

  @Test
  void membersTakeTurnsAndTheLeaderIsLast() {
    Member leader = member("n1", 1);
    Member follower = member("n2", 2);
    write("n1", leader);
    check("n2", follower);
    for (String name : List.of("n1", "n2")) {
      members.replica(name).defragmentedBytes(1000);
    }
    takes("n1", leader, QUOTA_BYTES / 2);
    takes("n2", follower, QUOTA_BYTES / 2);
    check("n1", leader);
    check("n2", follower);
    await().until(() -> members.replica("n2").defragmentations() == 1);
    check("n1", leader);
    assertThat(members.replica("n1").defragmentations()).isZero();
    nanos.addAndGet(SpaceReclaimer.TURN_NANOS);
    check("n1", leader);
    await().until(() -> members.replica("n1").defragmentations() == 1);
  }

  @Test
  void aMemberThatFillsUpFastDoesNotWaitForItsTurn() {
    Member leader = member("n1", 1);
    write("n1", leader);
    members.replica("n1").defragmentedBytes(1000);
    takes("n1", leader, QUOTA_BYTES / 2);
    check("n1", leader);
    takes("n1", leader, QUOTA_BYTES / 2 + QUOTA_BYTES / SpaceReclaimer.GROWTH_PART_PER_TURN);
    check("n1", leader);
    await().until(() -> members.replica("n1").defragmentations() == 1);
  }

  /** It is then unknown whether discarding more history would help. */
  @Test
  void memberThatCannotDefragmentKeepsSomeHistory() {
    Member member = member("n1", 1);
    long first = members.compactedRevision("n1");
    long newest = write("n1", member);
    members.replica("n1").defragmentedBytes(1000);
    members.replica("n1").diskFull(true);
    takes("n1", member, QUOTA_BYTES + 1);
    await().until(() -> members.replica("n1").alarms().size() == 1);
    check("n1", member);
    await().until(() -> members.compactedRevision("n1") > first);
    for (int i = 0; i < 3; i++) {
      nanos.addAndGet(SpaceReclaimer.REST_NANOS_MIN);
      check("n1", member);
      // Had there been another compaction, it would stand before this in the log.
      members.apply("n1", new Command.SetAlarm(100, Alarm.NO_SPACE, false));
    }
    assertThat(members.compactedRevision("n1")).isLessThan(newest);
    members.replica("n1").diskFull(false);
    nanos.addAndGet(TimeUnit.HOURS.toNanos(1));
    check("n1", member);
    await().until(() -> members.replica("n1").alarms().isEmpty());
  }

  @Test
  void restartsAboveHalfOfTheQuotaCostNoHistory() {
    long first = members.compactedRevision("n1");
    write("n1", member("n1", 1));
    long atStart = QUOTA_BYTES / 8 * 5;
    for (int restarts = 0; restarts < 3; restarts++) {
      Member crashing = member("n1", 1);
      takes("n1", crashing, atStart);
      check("n1", crashing);
      // Had there been a compaction, it would stand before this put in the log.
      members.put("n1", "a", 1);
      check("n1", crashing);
    }
    Member restarted = member("n1", 1);
    takes("n1", restarted, atStart);
    check("n1", restarted);
    assertThat(members.compactedRevision("n1")).isEqualTo(first);
    assertThat(members.replica("n1").defragmentations()).isZero();

    // Once half of what was free is used, it is time.
    write("n1", restarted);
    members.replica("n1").defragmentedBytes(1000);
    takes("n1", restarted, atStart + (QUOTA_BYTES - atStart) / 2);
    checkUntilTurn("n1", restarted);
    await().until(() -> members.replica("n1").defragmentations() == 1);
    assertThat(members.compactedRevision("n1")).isGreaterThan(first);
  }

  /** How much was written before the start is not known, but writes are refused. */
  @Test
  void alarmSoonAfterAStartCompactsTheOlderHalfOfHistory() {
    long first = members.compactedRevision("n1");
    long atStart = write("n1", member("n1", 1));
    Member restarted = member("n1", 1);
    check("n1", restarted);
    members.replica("n1").defragmentedBytes(1000);
    takes("n1", restarted, QUOTA_BYTES + 1);
    await().until(() -> members.replica("n1").alarms().size() == 1);
    check("n1", restarted);
    await().until(() -> members.replica("n1").defragmentations() == 1);
    assertThat(members.compactedRevision("n1")).isEqualTo(first + (atStart - first) / 2);
  }

  /** Or the next write would be refused again as soon as the alarm has ended. */
  @Test
  void nearlyFullMemberDefragmentsUnderAnotherMembersAlarm() {
    write("n1", member("n1", 1));
    Member member = member("n1", 1);
    takes("n1", member, QUOTA_BYTES / 16 * 15);
    check("n1", member);
    assertThat(members.replica("n1").defragmentations()).isZero();
    members.replica("n1").defragmentedBytes(1000);
    members.apply("n1", new Command.SetAlarm(2, Alarm.NO_SPACE, true));
    checkUntilTurn("n1", member);
    await().until(() -> member.quota().usedBytes() == 1000);
    assertThat(members.replica("n1").alarms()).hasSize(1);
  }

  @Test
  void fullMemberWithUnchangedKeysDefragmentsWithBackoff() {
    Member member = member("n1", 1);
    write("n1", member);
    members.replica("n1").defragmentedBytes(QUOTA_BYTES + 1);
    takes("n1", member, QUOTA_BYTES + 1);
    await().until(() -> members.replica("n1").alarms().size() == 1);
    await()
        .until(
            () -> {
              check("n1", member);
              return members.replica("n1").defragmentations() == 2;
            });
    int pauses = 360;
    for (int i = 0; i < pauses; i++) {
      nanos.addAndGet(SpaceReclaimer.REST_NANOS_MIN);
      check("n1", member);
    }
    int rewritten = members.replica("n1").defragmentations();
    assertThat(rewritten).isBetween(3, 12);

    // A change may have made room, so it is not slept through.
    members.apply(
        "n1",
        new Command.Transact(
            Transaction.of(new TxnOp.DeleteRange(KeyBounds.single(ByteArray.utf8("a")), false))));
    nanos.addAndGet(SpaceReclaimer.REST_NANOS_MIN);
    check("n1", member);
    await().until(() -> members.replica("n1").defragmentations() == rewritten + 1);
  }

  @Test
  void alarmedMemberCompactsAllHistoryAndDisarmsOnceThereIsSpace() {
    Member member = member("n1", 1);
    long newest = write("n1", member);
    members.replica("n1").defragmentedBytes(QUOTA_BYTES + 1);
    takes("n1", member, QUOTA_BYTES + 1);
    await().until(() -> members.replica("n1").alarms().size() == 1);
    await()
        .until(
            () -> {
              check("n1", member);
              return members.replica("n1").defragmentations() == 2;
            });
    assertThat(members.compactedRevision("n1")).isEqualTo(newest);

    // There is nothing more to give up, so it is not tried again at once, but later.
    check("n1", member);
    check("n1", member);
    assertThat(members.replica("n1").defragmentations()).isEqualTo(2);
    assertThat(members.replica("n1").alarms()).hasSize(1);
    members.replica("n1").defragmentedBytes(QUOTA_BYTES / 4);
    nanos.addAndGet(TimeUnit.HOURS.toNanos(1));
    await()
        .until(
            () -> {
              check("n1", member);
              return members.replica("n2").alarms().isEmpty();
            });
    assertThat(members.put("n1", "a", 1)).isGreaterThan(newest);
  }
}
