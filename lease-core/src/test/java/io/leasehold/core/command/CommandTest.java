package io.leasehold.core.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.leasehold.core.auth.AuthChange;
import io.leasehold.core.auth.AuthMode;
import io.leasehold.core.auth.Limit;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.QueueRule;
import io.leasehold.core.member.MemberChange;
import io.leasehold.core.member.Membership;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

final class CommandTest {

  private static final ByteArray KEY = ByteArray.utf8("a");
  private static final LeaseIds ONE = LeaseIds.of(7);
  private static final long TOO_LONG = Command.TTL_MAX_MILLIS + 1;

  private static void assertRejected(String why, ThrowingCallable creation) {
    assertThatIllegalArgumentException().isThrownBy(creation).withMessageContaining(why);
  }

  private static Command acquire(QueueRule.Mode mode, long lease, long attempt, long token) {
    return new Command.Acquire(
        new QueueRule(KEY, mode, 1),
        0,
        KEY,
        lease,
        new Command.Grant(7, 1),
        attempt,
        token,
        new AcquireOptions(true, true, 0));
  }

  @Test
  void onlyRevokesAndReleasesEndALease() {
    assertThat(Command.leaseEndedBy(new Command.Revoke(ONE, RevokeCause.REQUESTED, 0)))
        .isEqualTo(7);
    assertThat(Command.leaseEndedBy(new Command.Release(KEY, 1, 1, 7))).isEqualTo(7);
    assertThat(Command.leaseEndedBy(new Command.Grant(7, 1))).isZero();
  }

  @Test
  void invalidAcquireIsRejected() {
    assertRejected("one lease", () -> acquire(QueueRule.Mode.READ, 0, 1, 0));
    assertRejected("one lease", () -> acquire(QueueRule.Mode.READ, 8, 1, 0));
    assertRejected("one lease", () -> acquire(QueueRule.Mode.NESTED, 7, 1, 0));
    assertRejected("out of range", () -> acquire(QueueRule.Mode.READ, 7, -1, 0));
    assertRejected("out of range", () -> acquire(QueueRule.Mode.READ, 7, Long.MAX_VALUE, 0));
    assertRejected("out of range", () -> acquire(QueueRule.Mode.READ, 7, 1, -1));
    assertRejected("priority", () -> new AcquireOptions(true, true, -1));
    assertRejected("permits", () -> new QueueRule(KEY, QueueRule.Mode.PERMIT, 0));
    assertRejected("permits", () -> new QueueRule(KEY, QueueRule.Mode.EXCLUSIVE, 2));
  }

  @Test
  void invalidHandOverIsRejected() {
    assertRejected("token", () -> new Command.HandOver(KEY, 7, -1, 0, "", 0));
    assertRejected("token", () -> new Command.HandOver(KEY, 7, 1, -1, "", 0));
    assertRejected("token", () -> new Command.HandOver(KEY, 7, 0, 0, "", 0));
    assertRejected("token", () -> new Command.HandOver(KEY, 7, 0, 1, "", 1));
    assertRejected("deadline", () -> new Command.HandOver(KEY, 7, 1, 0, "", -1));
    assertRejected("deadline", () -> new Command.HandOver(KEY, 7, 1, 0, "", TOO_LONG));
  }

  @Test
  void invalidReleaseIsRejected() {
    assertRejected("a release needs", () -> new Command.Release(ByteArray.EMPTY, 1, 1, 0));
    assertRejected("a release needs", () -> new Command.Release(KEY, -1, 1, 0));
    assertRejected("a release needs", () -> new Command.Release(KEY, 1, -1, 0));
    assertRejected("a release needs", () -> new Command.Release(KEY, 0, 0, 0));
  }

  @Test
  void invalidGrantIsRejected() {
    assertRejected("ID 0", () -> new Command.Grant(0, 1));
    assertRejected("ttl", () -> new Command.Grant(7, 0));
    assertRejected("ttl", () -> new Command.Grant(7, TOO_LONG));
  }

  @Test
  void descriptionIsBounded() {
    TreeMap<String, String> labels = new TreeMap<>();
    IntStream.range(0, Description.LABELS_MAX).forEach(i -> labels.put("label" + i, ""));
    String longest = "n".repeat(Description.LETTERS_MAX);
    assertThat(new Description("", labels).isEmpty()).isFalse();
    assertThat(new Description(longest, new TreeMap<>()).isEmpty()).isFalse();
    assertRejected("letters", () -> new Description(longest + "n", labels));
    labels.put("more", "");
    assertRejected("labels", () -> new Description("", labels));
  }

  @Test
  void invalidRevokeIsRejected() {
    assertRejected(
        "ends something", () -> new Command.Revoke(LeaseIds.of(), RevokeCause.REQUESTED, 0));
    assertRejected("term", () -> new Command.Revoke(ONE, RevokeCause.EXPIRED, Command.NOT_FENCED));
    assertRejected("at most", () -> LeaseIds.of(new long[Command.IDS_MAX + 1]));
  }

  @Test
  void invalidCheckpointIsRejected() {
    RemainingTimes time = RemainingTimes.of(1);
    assertRejected(
        "records something",
        () -> new Command.Checkpoint(LeaseIds.of(), RemainingTimes.of(), 0, 1));
    assertRejected("lease time", () -> new Command.Checkpoint(ONE, time, -1, 1));
    assertRejected(
        "lease time", () -> new Command.Checkpoint(ONE, time, Command.TIME_MAX_MILLIS + 1, 1));
    assertRejected("1 IDs with 0", () -> new Command.Checkpoint(ONE, RemainingTimes.of(), 0, 1));
    assertRejected("term", () -> new Command.Checkpoint(ONE, time, 0, Command.NOT_FENCED));
    assertRejected("duration", () -> RemainingTimes.of(-1));
    assertRejected("duration", () -> RemainingTimes.of(TOO_LONG));
  }

  @Test
  void checkpointsAreComparedByTheirContents() {
    assertThat(new Command.Checkpoint(ONE, RemainingTimes.of(1), 0, 1))
        .isEqualTo(new Command.Checkpoint(LeaseIds.of(7), RemainingTimes.of(1), 0, 1))
        .isNotEqualTo(new Command.Checkpoint(ONE, RemainingTimes.of(2), 0, 1));
  }

  @Test
  void invalidChangeOfMembersIsRejected() {
    assertRejected("identity", () -> new Command.RegisterMember("", "id", List.of(), false));
    assertRejected("identity", () -> new Command.RegisterMember("a", "", List.of(), false));
    assertRejected("formed of members", () -> new MemberChange.Bootstrap(List.of()));
    assertRejected("ID and addresses", () -> new MemberChange.Add(0, "a", "a", false, 0));
    assertRejected("ID and addresses", () -> new MemberChange.Add(1, "", "a", false, 0));
    assertRejected("ID and addresses", () -> new MemberChange.Add(1, "a", "", false, 0));
    assertRejected("learner", () -> new MemberChange.Add(1, "a", "a", true, 2));
    assertRejected("ID 0", () -> Membership.ofInitialMember(0, "a", "a", "a"));
  }

  @Test
  void invalidChangeOfTheClusterIsRejected() {
    assertRejected("by a member", () -> new Command.SetAlarm(0, Alarm.CORRUPT, true));
    assertRejected("ID 0", () -> new Command.BindIncarnation(0));
    assertRejected("version", () -> new Command.SetClusterVersion(ClusterVersion.FIRST));
    assertRejected("a mode and a key", () -> new AuthChange.Enable(AuthMode.OFF, KEY));
    assertRejected("a mode and a key", () -> new AuthChange.Enable(AuthMode.ON, ByteArray.EMPTY));
    assertRejected("limit of -1", () -> new Limit(Limit.Kind.USER_LEASES, KEY, -1));
  }
}
