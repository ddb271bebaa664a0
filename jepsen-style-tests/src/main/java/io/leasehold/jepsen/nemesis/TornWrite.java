package io.leasehold.jepsen.nemesis;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.RequestOp;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.MemberProcess;
import io.leasehold.jepsen.cluster.SyncedLength;
import io.leasehold.jepsen.cluster.Syncs;
import io.leasehold.jepsen.cluster.WalFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Kills members while they sync a large entry, and drops random sectors of that unsynced write. */
final class TornWrite {
  /** Entries of these sizes span two to four blocks of the write-ahead log. */
  private static final int VALUE_BYTES_MIN = 33_000;

  private static final int VALUE_BYTES_MAX = 90_000;
  private static final Duration HANGING_MAX = Duration.ofSeconds(5);

  private TornWrite() {}

  static void inject(Fault fault) {
    fault.cluster.awaitReady();
    MemberProcess leader = fault.cluster.leader();
    Map<MemberProcess, Long> hindered = new HashMap<>();
    for (MemberProcess member : fault.hit) {
      hindered.put(member, fault.cluster.shim(member).syncsHindered());
      fault.onHeal(member::start);
    }
    fault.each(
        member -> Syncs.of(member).hangAfterWriteOf(VALUE_BYTES_MIN),
        member -> Syncs.of(member).hangAfterWriteOf(0));
    TxnRequest request = largeRequestWithoutEffect(fault);
    // A file's first sync only records its length, so one request may not be enough.
    boolean allHang =
        Conditions.until(
            HANGING_MAX,
            () -> {
              var unused = leader.send(KVGrpc.getTxnMethod(), request);
              return fault.hit.stream()
                  .allMatch(
                      member ->
                          fault.cluster.shim(member).syncsHindered()
                              > hindered.getOrDefault(member, 0L));
            });
    fault.happensIf(() -> allHang);
    fault.hit.forEach(MemberProcess::kill);
    fault.hit.forEach(member -> tear(fault, member));
  }

  /**
   * Returns a transaction whose put is logged but never runs, so that no history has to know it.
   */
  private static TxnRequest largeRequestWithoutEffect(Fault fault) {
    byte[] value = new byte[fault.random.nextInt(VALUE_BYTES_MIN, VALUE_BYTES_MAX)];
    fault.random.nextBytes(value);
    PutRequest.Builder put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("torn"))
            .setValue(ByteString.copyFrom(value));
    return TxnRequest.newBuilder().addFailure(RequestOp.newBuilder().setRequestPut(put)).build();
  }

  private static void tear(Fault fault, MemberProcess member) {
    int lost = 0;
    try {
      for (WalFile file : WalFile.in(member.dataDirectory())) {
        long synced = SyncedLength.of(file.path());
        if (synced > 0) {
          lost += file.tear(synced, fault.random);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    boolean isTorn = lost > 0;
    fault.happensIf(() -> isTorn);
    fault.note(member + " lost " + lost + " parts of a write");
  }
}
