package io.leasehold.bench.etcd;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.leasehold.bench.load.Lane;
import io.leasehold.bench.wire.ReconnectingLink;

/**
 * Generates benchmark load of compare-and-swap writes, cycling through its own keys with the
 * transactions of {@link GuardedPuts}.
 */
public final class GuardedPutLane extends Lane {
  private final ReconnectingLink link;
  private final GuardedPuts puts;
  private int next;

  /**
   * @param prefix of keys that no other lane writes
   */
  public GuardedPutLane(ReconnectingLink link, ByteString prefix, int keys, ByteString value) {
    super(link.eventLoop());
    this.link = link;
    this.puts = new GuardedPuts(prefix, keys, value);
  }

  @Override
  protected boolean begin(long nowNanos) {
    int number = next;
    next = (next + 1) % puts.keys();
    put(number, true);
    return true;
  }

  /**
   * Writes a key.
   *
   * @param mayBeStale whether the revision may predate an earlier run or a call whose response was
   *     lost
   */
  private void put(int number, boolean mayBeStale) {
    call(
        link,
        EtcdMethods.TXN,
        puts.request(number),
        (answer, atNanos) -> {
          if (puts.isWritten(number, answer)) {
            done(atNanos);
          } else if (mayBeStale) {
            put(number, false);
          } else {
            String key = puts.key(number).toStringUtf8();
            failed(Status.Code.ABORTED, key + " was changed by another client", atNanos);
          }
        });
  }
}
