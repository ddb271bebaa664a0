package io.leasehold.server.insight.holders;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.api.v1.Hold;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class WhyExplanationTest {
  private static final long NIGHT = Instant.parse("2026-12-24T02:14:00Z").toEpochMilli();
  private static final LeasedKey WEB_1 = leased(1, "web-1", 9, NIGHT - 60_000);
  private static final LeasedKey WEB_3 = leased(3, "web-3", 5, NIGHT - 90_000);

  private static LeasedKey leased(long leaseId, String name, long token, long sinceMillis) {
    Holder holder =
        new Holder("", User.NO_ID, "10.0.0." + leaseId, new Description(name, new TreeMap<>()));
    return new LeasedKey(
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

  private static String text(List<LeasedKey> keys, LeasedKey.End end, ClusterLastRenewals seen) {
    return explanation(HoldKind.LOCK, keys, List.of(end), seen, 80_000).text();
  }

  /** Explains leases with a TTL of 90 s, 53 s after the last renewal. */
  private static WhyExplanation explanation(
      HoldKind kind,
      List<LeasedKey> keys,
      List<LeasedKey.End> ends,
      ClusterLastRenewals seen,
      long remainingMillis) {
    HoldHistory history = new HoldHistory(WaitRule.ONE_QUEUE, ends, false);
    List<LeasedKey> queue = new ArrayList<>();
    for (LeasedKey key : keys) {
      queue.add(
          queue.isEmpty()
              ? key.in(Hold.State.HOLDING, history.acquiredMillis(key))
              : key.in(Hold.State.WAITING, 0));
    }
    WhySubject found =
        new WhySubject(
            "nightly",
            "nightly",
            kind,
            false,
            WhySubject.Coverage.COMPLETE,
            queue,
            ends,
            WhySubject.Surroundings.NONE);
    return new WhyExplanation(found, seen, 90_000, remainingMillis, NIGHT + 60_000, ZoneOffset.UTC);
  }

  private static String ofHolder(ClusterLastRenewals seen, long remainingMillis) {
    return explanation(HoldKind.LOCK, List.of(WEB_3), List.of(), seen, remainingMillis).text();
  }

  @Test
  void holderIsCalledFrozenOrOverdueOnlyWithEvidence() {
    ClusterLastRenewals frozen = seen(ConnectionRecord.CONNECTION_SILENT);
    assertThat(ofHolder(frozen, 37_000)).contains("may be frozen. The lease expires in 37.0 s");
    assertThat(ofHolder(seen(ConnectionRecord.CONNECTION_UNKNOWN), 37_000))
        .contains("renewal is overdue.");
    assertThat(ofHolder(frozen, -1)).as("without a leader").endsWith("via n2.");
    ClusterLastRenewals withoutN3 = new ClusterLastRenewals(frozen.latest(), List.of("n3"));
    assertThat(ofHolder(withoutN3, 85_000)).as("renewed through n3").endsWith("via n2.");
    assertThat(ofHolder(withoutN3, 37_000)).contains("may be frozen");
  }

  private static LeasedKey.End ended(EndCause cause, String byAddress) {
    return new LeasedKey.End(WEB_3, cause, new ClientIdentity("", byAddress), NIGHT + 17_000, 1);
  }

  @Test
  void expiryCauseIsDerivedFromTheConnectionState() {
    LeasedKey.End end = ended(EndCause.EXPIRED, "");
    String seenLast = "web-3's last recorded renewal was at 02:14:07 (via n2).";
    String after =
        " The lease expired at 02:14:17. web-1 was next in the queue and took over immediately.";
    assertThat(text(List.of(WEB_1), end, seen(ConnectionRecord.CONNECTION_CLOSED)))
        .startsWith(seenLast + " Its connection closed, so its process probably exited.")
        .contains(after)
        .contains("web-1 has held it since 02:14:17.");
    assertThat(text(List.of(WEB_1), end, seen(ConnectionRecord.CONNECTION_SILENT)))
        .startsWith(seenLast + " Its host responded but its process did not")
        .contains(after);
    assertThat(text(List.of(WEB_1), end, seen(ConnectionRecord.CONNECTION_UNREACHABLE)))
        .startsWith(seenLast + " Nothing responded at its address")
        .contains(after);
    assertThat(text(List.of(), end, seen(ConnectionRecord.CONNECTION_UNKNOWN)))
        .isEqualTo(seenLast + " The lease expired at 02:14:17. Nobody holds it now.");
  }

  @Test
  void noCauseIsNamedForAHolderThatNeverRenewed() {
    ClusterLastRenewals none = new ClusterLastRenewals(Map.of(), List.of());
    assertThat(text(List.of(), ended(EndCause.EXPIRED, ""), none))
        .isEqualTo(
            "web-3's lease expired at 02:14:17; no renewal is on record. Nobody holds it now.");
  }

  @Test
  void releaseByHolderIsDistinguishedFromRemovalByAnotherClient() {
    ClusterLastRenewals seen = seen(ConnectionRecord.CONNECTION_ANSWERS);
    assertThat(text(List.of(), ended(EndCause.DELETED, "10.0.0.3:4711"), seen))
        .startsWith("web-3 released it at 02:14:17.");
    assertThat(text(List.of(), ended(EndCause.DELETED, "10.0.0.9:99"), seen))
        .startsWith("web-3's key was deleted at 02:14:17 by a client at 10.0.0.9:99.");
    assertThat(text(List.of(), ended(EndCause.REVOKED, "10.0.0.9:99"), seen))
        .startsWith("web-3's lease was revoked at 02:14:17 by a client at 10.0.0.9:99.");
  }

  @Test
  void restoreIsReportedWithTheLaterHolder() {
    LeasedKey.End restore =
        new LeasedKey.End(
            LeasedKey.UNKNOWN, EndCause.RESTORED, ClientIdentity.NONE, NIGHT + 17_000, 1);
    assertThat(restore.isByHolder(null)).isFalse();
    ClusterLastRenewals seen = new ClusterLastRenewals(Map.of(), List.of());
    String restored =
        "The cluster was restored from a backup at 02:14:17; leases granted after the backup was taken no longer exist";
    assertThat(text(List.of(), restore, seen)).isEqualTo(restored + ". Nobody holds it now.");
    assertThat(text(List.of(leased(1, "web-1", 9, NIGHT + 20_000)), restore, seen))
        .startsWith(restored + ". web-1 took over 3.0 s later. web-1 has held it since 02:14:20.");
  }

  @Test
  void laterHolderIsReportedWithTheGap() {
    LeasedKey later = leased(1, "web-1", 9, NIGHT + 17_003);
    assertThat(
            text(
                List.of(later),
                ended(EndCause.EXPIRED, ""),
                seen(ConnectionRecord.CONNECTION_UNKNOWN)))
        .contains(". web-1 took over 3 ms later.");
  }

  @Test
  void revokeFromTheHoldersHostIsNotAttributedToTheHolderAlone() {
    assertThat(
            text(
                List.of(),
                ended(EndCause.REVOKED, "10.0.0.3:99"),
                new ClusterLastRenewals(Map.of(), List.of())))
        .contains("from its own host (10.0.0.3:99), by web-3 or another process");
  }
}
