package io.leasehold.cli.wire;

import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.api.mvccpb.KeyValue;
import io.leasehold.client.Bytes;
import io.leasehold.client.KeyEntry;
import io.leasehold.client.internal.protocol.LockKey;
import io.leasehold.client.internal.protocol.WaitQueue;
import java.util.Optional;

/**
 * Reads the leader of an election, past the other keys under its name.
 *
 * @param oldestFirst reads the keys under the name
 */
public record LeaderReader(FailoverClient wire, Bytes name, RangeRequest oldestFirst) {
  /** Factor by which the read limit grows when other keys hide the candidates. */
  private static final long READ_GROWTH = 64;

  /** Returns a response with the leader's key, or without a key if there is no leader. */
  public RangeResponse read() throws InterruptedException {
    for (long limit = 1; ; limit *= READ_GROWTH) {
      RangeResponse found =
          wire.call(
              KVGrpc.getRangeMethod(),
              oldestFirst.toBuilder().setLimit(limit).build(),
              FailoverClient.Repeat.SAFE);
      RangeResponse.Builder leader = RangeResponse.newBuilder().setHeader(found.getHeader());
      for (KeyValue one : found.getKvsList()) {
        Optional<LockKey> rival = LockKey.of(name, entryOf(one));
        if (rival.isPresent()) {
          boolean isCandidate = rival.get().mode() == WaitQueue.Mode.EXCLUSIVE;
          return (isCandidate ? leader.addKvs(one) : leader).build();
        }
      }
      if (!found.getMore()) {
        return leader.build();
      }
    }
  }

  private static KeyEntry entryOf(KeyValue one) {
    return new KeyEntry(
        Bytes.copyOf(one.getKey().toByteArray()),
        Bytes.copyOf(one.getValue().toByteArray()),
        one.getCreateRevision(),
        one.getModRevision(),
        one.getVersion(),
        one.getLease());
  }
}
