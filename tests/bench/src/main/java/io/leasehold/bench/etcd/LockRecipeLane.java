package io.leasehold.bench.etcd;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.leasehold.api.etcdserverpb.Compare;
import io.leasehold.api.etcdserverpb.DeleteRangeRequest;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.api.etcdserverpb.RequestOp;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.api.etcdserverpb.TxnResponse;
import io.leasehold.api.etcdserverpb.WatchCancelRequest;
import io.leasehold.api.etcdserverpb.WatchCreateRequest;
import io.leasehold.api.etcdserverpb.WatchRequest;
import io.leasehold.api.etcdserverpb.WatchResponse;
import io.leasehold.api.mvccpb.Event;
import io.leasehold.api.mvccpb.KeyValue;
import io.leasehold.bench.wire.BenchConnection;
import io.leasehold.bench.wire.Call;
import io.leasehold.bench.wire.CallListener;
import io.leasehold.bench.wire.ReconnectingLink;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Takes a lock with the transaction, reads and watches of the Go client's {@code Mutex}. */
public final class LockRecipeLane extends LockLane {
  private final ReconnectingLink link;
  private final ByteString key;
  private final RangeRequest newest;
  private final byte[] enter;
  private final byte[] readOwn;
  private final byte[] delete;
  private @Nullable Call watches;
  private @Nullable Runnable onDeleted;

  public LockRecipeLane(ReconnectingLink link, Contention contention, long leaseId) {
    super(link, contention);
    this.link = link;
    ByteString prefix = contention.name.concat(ByteString.copyFromUtf8("/"));
    key = prefix.concat(ByteString.copyFromUtf8(Long.toHexString(leaseId)));
    RangeRequest own = RangeRequest.newBuilder().setKey(key).build();
    RangeRequest.Builder one =
        RangeRequest.newBuilder()
            .setKey(prefix)
            .setRangeEnd(Watchers.prefix(prefix).getRangeEnd())
            .setSortTarget(RangeRequest.SortTarget.CREATE)
            .setLimit(1);
    newest = one.setSortOrder(RangeRequest.SortOrder.DESCEND).build();
    RequestOp oldest =
        RequestOp.newBuilder()
            .setRequestRange(one.setSortOrder(RangeRequest.SortOrder.ASCEND))
            .build();
    enter =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(key)
                    .setTarget(Compare.CompareTarget.CREATE)
                    .setCreateRevision(0))
            .addSuccess(
                RequestOp.newBuilder()
                    .setRequestPut(PutRequest.newBuilder().setKey(key).setLease(leaseId)))
            .addSuccess(oldest)
            .addFailure(RequestOp.newBuilder().setRequestRange(own))
            .addFailure(oldest)
            .build()
            .toByteArray();
    readOwn = own.toByteArray();
    delete = DeleteRangeRequest.newBuilder().setKey(key).build().toByteArray();
  }

  @Override
  void acquire(LongConsumer held) {
    call(
        link,
        EtcdMethods.TXN,
        enter,
        (answer, atNanos) -> {
          TxnResponse entered = EtcdMethods.parse(TxnResponse.parser(), answer);
          if (entered.getResponses(1).getResponseRange().getKvs(0).getKey().equals(key)) {
            held.accept(atNanos);
          } else if (entered.getSucceeded()) {
            awaitOlder(entered.getHeader().getRevision(), held);
          } else {
            awaitOlder(
                entered.getResponses(0).getResponseRange().getKvs(0).getCreateRevision(), held);
          }
        });
  }

  private void awaitOlder(long token, LongConsumer held) {
    byte[] request = newest.toBuilder().setMaxCreateRevision(token - 1).build().toByteArray();
    call(
        link,
        EtcdMethods.RANGE,
        request,
        (answer, atNanos) -> {
          RangeResponse older = EtcdMethods.parse(RangeResponse.parser(), answer);
          if (older.getKvsCount() == 0) {
            call(link, EtcdMethods.RANGE, readOwn, (own, readNanos) -> held.accept(readNanos));
          } else {
            onDeleted = () -> awaitOlder(token, held);
            watch(older.getKvs(0), older.getHeader().getRevision());
          }
        });
  }

  private void watch(KeyValue older, long revision) {
    send(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder().setKey(older.getKey()).setStartRevision(revision)));
  }

  private void send(WatchRequest.Builder request) {
    BenchConnection connection = link.connection();
    if (connection == null) {
      new Events().closed(Status.Code.UNAVAILABLE, "not connected", System.nanoTime());
      return;
    }
    if (watches == null) {
      watches = connection.open(EtcdMethods.WATCH, new Events());
    }
    watches.send(request.build().toByteArray());
    connection.flush();
  }

  @Override
  void release(LongConsumer released) {
    call(link, EtcdMethods.DELETE_RANGE, delete, (any, atNanos) -> released.accept(atNanos));
  }

  private final class Events implements CallListener {
    private long cancelledId = -1;

    @Override
    public void message(ByteBuf bytes, int begin, int length, long nowNanos) {
      WatchResponse response =
          EtcdMethods.parse(WatchResponse.parser(), ByteBufUtil.getBytes(bytes, begin, length));
      Runnable waiting = onDeleted;
      // Members number the watches of a stream in ascending order.
      if (waiting != null
          && response.getWatchId() > cancelledId
          && response.getEventsList().stream()
              .anyMatch(event -> event.getType() == Event.EventType.DELETE)) {
        onDeleted = null;
        cancelledId = response.getWatchId();
        send(
            WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(cancelledId)));
        waiting.run();
      }
    }

    @Override
    public void closed(Status.Code code, String message, long nowNanos) {
      watches = null;
      if (onDeleted != null) {
        onDeleted = null;
        failed(code, message, nowNanos);
      }
    }
  }
}
