package io.leasehold.bench.etcd;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.bench.load.Lane;
import io.leasehold.bench.wire.ReconnectingLink;

/**
 * Measures watch latency: puts a key, waits until all its watchers have received the event, and
 * repeats. An operation lasts from the put to the last event.
 */
public final class WatchLatencyLane extends Lane {
  /** From the put to the first event, in nanoseconds. */
  public static final String FIRST = "first";

  private final ReconnectingLink link;
  private final byte[] put;
  private final int watchers;
  private int missing;
  private long putNanos;

  /**
   * @param watchers how many events each put makes
   */
  public WatchLatencyLane(ReconnectingLink link, ByteString key, ByteString value, int watchers) {
    super(link.eventLoop());
    this.link = link;
    this.put = PutRequest.newBuilder().setKey(key).setValue(value).build().toByteArray();
    this.watchers = watchers;
  }

  @Override
  protected boolean begin(long nowNanos) {
    missing = watchers;
    putNanos = nowNanos;
    call(link, EtcdMethods.PUT, put, (answer, atNanos) -> {});
    return true;
  }

  /** Called on this lane's event loop when a watcher receives the event. */
  public void event(long nowNanos) {
    if (missing == watchers && watchers > 1) {
      record(FIRST, nowNanos - putNanos);
    }
    missing--;
    if (missing == 0) {
      done(nowNanos);
    }
  }
}
