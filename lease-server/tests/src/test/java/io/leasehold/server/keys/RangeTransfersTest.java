package io.leasehold.server.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.key.KeyView.Visitor;
import io.leasehold.core.key.MemoryKeyStore;
import io.leasehold.core.key.RangeQuery;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.fake.FakeKeyReadTransaction;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class RangeTransfersTest {
  private static final RangeQuery ALL = RangeQuery.all(KeyBounds.prefix(ByteArray.EMPTY));

  private final MemoryKeyStore keys = new MemoryKeyStore();
  private final AtomicInteger snapshots = new AtomicInteger();
  private boolean isReplaced;
  private boolean lacksMemory;

  private static final class Client implements RangeSink {
    final List<CompletableFuture<Void>> parts = new CopyOnWriteArrayList<>();
    final CompletableFuture<EtcdError> failure = new CompletableFuture<>();

    @Override
    public CompletableFuture<Void> send(RangeResponse part, boolean isLast) {
      parts.add(0, new CompletableFuture<>());
      return parts.get(0);
    }

    @Override
    public void fail(EtcdError why) {
      failure.complete(why);
    }

    @Override
    public Object connection() {
      return "one";
    }

    @Override
    public boolean hasReadWithin(Duration time) {
      return false;
    }

    @Override
    public boolean isGivenUp() {
      return false;
    }
  }

  private KeyReadTransaction open() {
    snapshots.incrementAndGet();
    return new FakeKeyReadTransaction(keys) {
      @Override
      public void forEach(KeyBounds range, long revision, Visitor<VersionedKeyValue> visitor) {
        if (lacksMemory) {
          throw new OutOfMemoryError("direct buffer memory");
        } else if (isReplaced) {
          throw new StateStoreException("replaced");
        }
        super.forEach(range, revision, visitor);
      }

      @Override
      public void close() {
        snapshots.decrementAndGet();
      }
    };
  }

  /** Both have one connection, which gets one of the two places. */
  private List<Client> startTwo(Duration idleMax) {
    ByteArray value = ByteArray.wrap(new byte[(int) RangeTransfers.PART_BYTES]);
    keys.write(
        2,
        List.of(new KeyEvent.Put(new VersionedKeyValue(ByteArray.utf8("a"), value, 2, 2, 1, 0))));
    RangeTransfers transfers =
        new RangeTransfers(
            this::open, Runnable::run, revision -> ResponseHeader.getDefaultInstance(), 2, idleMax);
    List<Client> clients = List.of(new Client(), new Client());
    clients.forEach(client -> transfers.start(ALL, client));
    return clients;
  }

  @Test
  void oneWaitsWithoutASnapshotAndAReplacedStateBreaksItOff() {
    List<Client> clients = startTwo(Duration.ofHours(1));
    assertThat(clients).extracting(client -> client.parts.size()).containsExactly(1, 0);
    assertThat(snapshots).hasValue(1);
    clients.get(0).parts.get(0).cancel(false);
    isReplaced = true;
    clients.get(1).parts.get(0).complete(null);
    assertThat(clients.get(1).failure).isCompletedWithValue(EtcdError.STOPPED);
    assertThat(snapshots).hasValue(0);
  }

  @Test
  void lackOfMemoryLeavesNoSnapshotOpen() {
    lacksMemory = true;
    startTwo(Duration.ofHours(1))
        .forEach(client -> assertThat(client.failure).isCompletedWithValue(EtcdError.FAILED));
    assertThat(snapshots).hasValue(0);
  }

  @Test
  void aClientThatDoesNotReadMakesRoom() {
    startTwo(Duration.ofMillis(1))
        .forEach(client -> assertThat(client.failure).succeedsWithin(Duration.ofSeconds(30)));
    assertThat(snapshots).hasValue(0);
  }
}
