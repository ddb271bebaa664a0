package io.leasehold.bench.etcd;

import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.leasehold.bench.load.Lane;
import io.leasehold.bench.wire.BenchConnection;
import io.leasehold.bench.wire.Call;
import io.leasehold.bench.wire.CallListener;
import io.leasehold.bench.wire.ReconnectingLink;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Renews a range of leases round-robin over one stream, reopening it when it ends. One message per
 * lane is in flight, never two for the same lease. Confined to its link's event loop.
 */
public final class RenewalLoadStream {
  private final ReconnectingLink link;
  private final RenewalMessages renewals;
  private final @Nullable RenewalLane[] waiting;
  private final List<RenewalLane> lanes = new ArrayList<>();
  private @Nullable Call call;
  private int next;

  private RenewalLoadStream(ReconnectingLink link, RenewalMessages renewals, int outstanding) {
    if (renewals.count() < outstanding) {
      throw new IllegalArgumentException(
          outstanding + " messages outstanding of " + renewals.count());
    }
    this.link = link;
    this.renewals = renewals;
    this.waiting = new RenewalLane[renewals.count()];
    for (int i = 0; i < outstanding; i++) {
      lanes.add(new RenewalLane());
    }
  }

  /** Returns a stream that renews one lease per message, as in etcd. */
  public static RenewalLoadStream ofSingle(
      ReconnectingLink link, LeaseRange leases, int outstanding) {
    return new RenewalLoadStream(link, new SingleRenewalMessages(leases), outstanding);
  }

  /**
   * Returns a stream that renews leases in batches.
   *
   * @param leases leases to renew; any beyond the last full batch are omitted
   */
  public static RenewalLoadStream ofBatches(
      ReconnectingLink link, LeaseRange leases, int leasesOfMessage, int outstanding) {
    return new RenewalLoadStream(
        link, new BatchRenewalMessages(leases, leasesOfMessage), outstanding);
  }

  public List<? extends Lane> lanes() {
    return lanes;
  }

  private final class RenewalLane extends Lane {
    RenewalLane() {
      super(link.eventLoop());
    }

    @Override
    protected boolean begin(long nowNanos) {
      renewNext(this, nowNanos);
      return true;
    }

    @Override
    protected void end() {
      if (call != null) {
        call.cancel();
        call = null;
      }
    }

    void answered(long nowNanos) {
      done(nowNanos);
    }

    void refused(Status.Code code, String message, long nowNanos) {
      failed(code, message, nowNanos);
    }
  }

  private void renewNext(RenewalLane lane, long nowNanos) {
    BenchConnection connection = link.connection();
    if (connection == null) {
      lane.refused(Status.Code.UNAVAILABLE, "not connected", nowNanos);
      return;
    }
    Call current = call;
    if (current == null) {
      current = connection.open(renewals.method(), new Answers());
      call = current;
    }
    while (waiting[next] != null) {
      next = next + 1 == waiting.length ? 0 : next + 1;
    }
    waiting[next] = lane;
    current.send(renewals.request(next));
    next = next + 1 == waiting.length ? 0 : next + 1;
    connection.flush();
  }

  /** Handles the responses of one call; a later call has its own listener. */
  private final class Answers implements CallListener {
    @Override
    public void message(ByteBuf bytes, int begin, int length, long nowNanos) {
      int number = renewals.readAnswer(bytes, begin, length);
      RenewalLane lane = waiting[number];
      if (lane == null) {
        throw new IllegalStateException("unexpected response: message " + number);
      }
      waiting[number] = null;
      if (renewals.isRenewed()) {
        lane.answered(nowNanos);
      } else {
        lane.refused(Status.Code.NOT_FOUND, "not all of message " + number + " renewed", nowNanos);
      }
    }

    @Override
    public void closed(Status.Code code, String message, long nowNanos) {
      call = null;
      List<RenewalLane> open = Arrays.stream(waiting).filter(Objects::nonNull).toList();
      Arrays.fill(waiting, null);
      open.forEach(lane -> lane.refused(code, message, nowNanos));
    }
  }
}
