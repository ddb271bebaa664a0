package io.leasehold.server.insight;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.api.v1.HoldKind;
import io.leasehold.core.auth.User;
import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Description;
import io.leasehold.core.event.EndCause;
import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.lease.Holder;
import io.leasehold.raft.proto.v1.ConnectionRecord;
import io.leasehold.raft.proto.v1.ContactRecord;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class HoldExplanationTest {
  private static final long NIGHT = Instant.parse("2026-12-24T02:14:00Z").toEpochMilli();
  private static final LeaseHold WEB_1 = held(1, "web-1", 9, NIGHT - 60_000);
  private static final LeaseHold WEB_3 = held(3, "web-3", 5, NIGHT - 90_000);

  private static LeaseHold held(long leaseId, String name, long token, long sinceMillis) {
    Holder holder =
        new Holder("", User.NO_ID, "10.0.0." + leaseId, new Description(name, new TreeMap<>()));
    return new LeaseHold(
        leaseId,
        holder,
        new Attachment(ByteArray.utf8("nightly/" + leaseId), token, sinceMillis, ByteArray.EMPTY));
  }

  private static ClusterLastRenewals seen(ConnectionRecord connection) {
    ContactRecord record =
        ContactRecord.newBuilder()
            .setLeaseId(3)
            .setRenewedMillis(NIGHT + 7_000)
            .setAddress("10.0.0.3:4711")
            .setConnection(connection)
            .build();
    return new ClusterLastRenewals(
        Map.of(3L, new ClusterLastRenewals.Contact("n2", record)), List.of());
  }

  private static String text(List<LeaseHold> holds, LeaseHold.End end, ClusterLastRenewals seen) {
    return new HoldExplanation(
            "nightly",
            HoldKind.LOCK,
            holds,
            List.of(end),
            seen,
            9000,
            NIGHT + 60_000,
            ZoneOffset.UTC)
        .text();
  }

  private static LeaseHold.End ended(EndCause cause, String byAddress) {
    return new LeaseHold.End(WEB_3, cause, new ClientIdentity("", byAddress), NIGHT + 17_000);
  }

  @Test
  void theCauseOfAnExpiryIsWhatTheConnectionSays() {
    LeaseHold.End end = ended(EndCause.EXPIRED, "");
    String seenLast = "web-3 stopped renewing at 02:14:07 (last seen through n2)";
    String after = "; the lease ended at 02:14:17, and web-1, which waited, took over at once.";
    assertThat(text(List.of(WEB_1), end, seen(ConnectionRecord.CONNECTION_CLOSED)))
        .startsWith(seenLast + ", most likely because its process ended")
        .contains(after)
        .endsWith("web-1 holds it since 02:14:17.");
    assertThat(text(List.of(WEB_1), end, seen(ConnectionRecord.CONNECTION_SILENT)))
        .startsWith(seenLast + ", most likely because its process stands still")
        .contains(after);
    assertThat(text(List.of(WEB_1), end, seen(ConnectionRecord.CONNECTION_UNREACHABLE)))
        .startsWith(seenLast + ", most likely because it is cut off")
        .contains(after);
    assertThat(text(List.of(), end, seen(ConnectionRecord.CONNECTION_UNKNOWN)))
        .isEqualTo(seenLast + "; the lease ended at 02:14:17. Nobody holds it now.");
  }

  @Test
  void noCauseIsNamedForAHolderThatNeverRenewed() {
    ClusterLastRenewals none = new ClusterLastRenewals(Map.of(), List.of());
    assertThat(text(List.of(), ended(EndCause.EXPIRED, ""), none))
        .isEqualTo(
            "web-3 did not renew its lease, which ended at 02:14:17; no member that answers"
                + " remembers a renewal. Nobody holds it now.");
  }

  @Test
  void releaseByHolderIsDistinguishedFromRemovalByAnotherClient() {
    ClusterLastRenewals seen = seen(ConnectionRecord.CONNECTION_ANSWERS);
    assertThat(text(List.of(), ended(EndCause.DELETED, "10.0.0.3:4711"), seen))
        .startsWith("web-3 gave it back at 02:14:17.");
    assertThat(text(List.of(), ended(EndCause.DELETED, "10.0.0.9:99"), seen))
        .startsWith("It was taken from web-3 at 02:14:17 by 10.0.0.9:99.");
    assertThat(text(List.of(), ended(EndCause.REVOKED, "10.0.0.9:99"), seen))
        .startsWith("The lease of web-3 was revoked at 02:14:17 by 10.0.0.9:99.");
  }

  @Test
  void restoreIsReportedWithTheLaterHolder() {
    LeaseHold.End restore =
        new LeaseHold.End(
            LeaseHold.UNKNOWN, EndCause.RESTORED, ClientIdentity.NONE, NIGHT + 17_000);
    assertThat(restore.isByHolder(null)).isFalse();
    ClusterLastRenewals seen = new ClusterLastRenewals(Map.of(), List.of());
    String restored =
        "The cluster was restored at 02:14:17, and leases granted after its backup are gone";
    assertThat(text(List.of(), restore, seen)).isEqualTo(restored + ". Nobody holds it now.");
    assertThat(text(List.of(held(1, "web-1", 9, NIGHT + 20_000)), restore, seen))
        .isEqualTo(restored + ", and web-1 took it 3.0 s later. web-1 holds it since 02:14:20.");
  }

  @Test
  void laterHolderIsReportedWithTheGap() {
    LeaseHold later = held(1, "web-1", 9, NIGHT + 17_003);
    assertThat(
            text(
                List.of(later),
                ended(EndCause.EXPIRED, ""),
                seen(ConnectionRecord.CONNECTION_UNKNOWN)))
        .contains(", and web-1 took it 3 ms later.");
  }

  @Test
  void aRevokeFromTheHoldersHostIsNotCertainlyItsOwn() {
    assertThat(
            text(
                List.of(),
                ended(EndCause.REVOKED, "10.0.0.3:99"),
                new ClusterLastRenewals(Map.of(), List.of())))
        .contains("or another process on its host did: requested by 10.0.0.3:99");
  }
}
