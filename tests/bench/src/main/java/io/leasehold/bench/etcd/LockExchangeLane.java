package io.leasehold.bench.etcd;

import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.leasehold.api.v1.AcquireRequest;
import io.leasehold.api.v1.LockRequest;
import io.leasehold.api.v1.LockRequests;
import io.leasehold.api.v1.LockResponse;
import io.leasehold.api.v1.LockResponses;
import io.leasehold.api.v1.LockStatus;
import io.leasehold.api.v1.ReleaseRequest;
import io.leasehold.bench.wire.BenchConnection;
import io.leasehold.bench.wire.Call;
import io.leasehold.bench.wire.CallListener;
import io.leasehold.bench.wire.Method;
import io.leasehold.bench.wire.ReconnectingLink;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes a lock or a permit through a stream of {@code leasehold.v1.Locks}, as the Java client does.
 */
public final class LockExchangeLane extends LockLane {
  private final Exchange exchange;
  private final AcquireRequest.Builder acquire;
  private LockStatus last = LockStatus.getDefaultInstance();
  private LockStatus.State awaited = LockStatus.State.UNSPECIFIED;
  private LongConsumer then = atNanos -> {};

  /**
   * @param permits of a semaphore; 0 for an exclusive lock
   */
  public LockExchangeLane(Exchange exchange, Contention contention, long leaseId, int permits) {
    super(exchange.link, contention);
    this.exchange = exchange;
    acquire =
        AcquireRequest.newBuilder()
            .setName(contention.name)
            .setMode(permits == 0 ? AcquireRequest.Mode.EXCLUSIVE : AcquireRequest.Mode.PERMIT)
            .setPermits(permits)
            .setLease(leaseId)
            .setTtl(leaseId == OWN_LEASE ? OWN_LEASE_TTL_SECONDS : 0)
            .setWaitMillis(-1);
  }

  @Override
  void acquire(LongConsumer held) {
    if (acquire.getTtl() != 0) {
      acquire.setLease(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE));
    }
    acquire.setAttempt(acquire.getAttempt() + 1);
    send(LockRequest.newBuilder().setAcquire(acquire), LockStatus.State.HELD, held);
  }

  @Override
  void release(LongConsumer released) {
    ReleaseRequest.Builder release =
        ReleaseRequest.newBuilder()
            .setKey(last.getKey())
            .setToken(last.getToken())
            .setAttempt(acquire.getAttempt());
    send(LockRequest.newBuilder().setRelease(release), LockStatus.State.RELEASED, released);
  }

  private void send(LockRequest.Builder request, LockStatus.State state, LongConsumer next) {
    awaited = state;
    then = next;
    exchange.send(request, this);
  }

  private void answered(LockResponse response, long nowNanos) {
    last = response.getStatus();
    if (response.getErrorCode() != 0) {
      failed(
          Status.fromCodeValue(response.getErrorCode()).getCode(), response.getError(), nowNanos);
    } else if (last.getState() != awaited) {
      failed(Status.Code.ABORTED, last.getState() + " instead of " + awaited, nowNanos);
    } else {
      then.accept(nowNanos);
    }
  }

  /**
   * Batches the requests of one client's lanes on one stream. Confined to the link's event loop.
   */
  public static final class Exchange implements CallListener {
    private static final Method METHOD = Method.of("leasehold.v1.Locks/Exchange");

    /** So many fit the initial window of a stream. */
    private static final int BATCH_MAX = 256;

    private final ReconnectingLink link;
    private final Map<Long, LockExchangeLane> waiting = new HashMap<>();
    private final LockRequests.Builder batch = LockRequests.newBuilder();
    private @Nullable Call call;
    private long lastId;

    public Exchange(ReconnectingLink link) {
      this.link = link;
    }

    private void send(LockRequest.Builder request, LockExchangeLane lane) {
      waiting.put(++lastId, lane);
      batch.addRequests(request.setId(lastId));
      if (batch.getRequestsCount() == BATCH_MAX) {
        flush();
      } else if (batch.getRequestsCount() == 1) {
        link.eventLoop().execute(this::flush);
      }
    }

    private void flush() {
      BenchConnection connection = link.connection();
      if (connection == null) {
        closed(Status.Code.UNAVAILABLE, "not connected", System.nanoTime());
      } else if (batch.getRequestsCount() > 0) {
        if (call == null) {
          call = connection.open(METHOD, this);
        }
        call.send(batch.build().toByteArray());
        batch.clear();
        connection.flush();
      }
    }

    @Override
    public void message(ByteBuf bytes, int begin, int length, long nowNanos) {
      byte[] message = ByteBufUtil.getBytes(bytes, begin, length);
      for (LockResponse response :
          EtcdMethods.parse(LockResponses.parser(), message).getResponsesList()) {
        boolean isQueued = response.getStatus().getState() == LockStatus.State.QUEUED;
        LockExchangeLane lane = isQueued ? null : waiting.remove(response.getId());
        if (lane != null) {
          lane.answered(response, nowNanos);
        }
      }
    }

    @Override
    public void closed(Status.Code code, String message, long nowNanos) {
      call = null;
      batch.clear();
      List<LockExchangeLane> lanes = new ArrayList<>(waiting.values());
      waiting.clear();
      lanes.forEach(lane -> lane.failed(code, message, nowNanos));
    }
  }
}
