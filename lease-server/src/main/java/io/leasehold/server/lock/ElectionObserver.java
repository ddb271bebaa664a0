package io.leasehold.server.lock;

import io.grpc.Status;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyView;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.server.call.PendingCall;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Implements etcd's Observe call for an election: reports each new leader, and each value that a
 * leader publishes. As in etcd, the absence of a leader is not reported.
 *
 * <p>Keeps a copy of the queue, so that notifications are exact at each revision. State is guarded
 * by {@code this}; the listener is called under it, one call at a time, and must not block.
 */
public final class ElectionObserver implements AutoCloseable {
  /** Receives election updates. */
  public interface Listener {
    /**
     * Called for a new leader key, or a new value of it.
     *
     * @param revision the revision of the change, or of the initial read
     */
    void leads(VersionedKeyValue first, long revision);

    void failed(Throwable cause);
  }

  private static final int SHARED_BYTES_MIN = 1024;

  /** A larger value is read only when its candidate leads. */
  private static final int WAITER_BYTES_MAX = 8 << 10;

  /** Large keys that any observer holds, so that all observers share one copy. */
  private static final Map<VersionedKeyValue, WeakReference<VersionedKeyValue>> SHARED =
      new WeakHashMap<>();

  private final KeyAccess keys;
  private final LockQueue queue;
  private final Listener listener;

  /** The queue in creation order; keys created at the same revision are ordered by key. */
  private final TreeMap<Turn, VersionedKeyValue> turns = new TreeMap<>();

  private final Map<ByteArray, Turn> turnOf = new HashMap<>();
  private final Set<Turn> withoutValue = new HashSet<>();
  private @Nullable Following following;
  private @Nullable VersionedKeyValue told;
  private boolean closed;

  private record Turn(long createRevision, ByteArray key) implements Comparable<Turn> {
    @Override
    public int compareTo(Turn other) {
      int byCreation = Long.compare(createRevision, other.createRevision);
      return byCreation != 0 ? byCreation : key.compareTo(other.key);
    }
  }

  public ElectionObserver(KeyAccess keys, ByteArray name, Listener listener) {
    this.keys = keys;
    this.queue = LockQueue.named(name);
    this.listener = listener;
  }

  /** Begins to observe. Called once from outside. */
  public void begin() {
    readAndFollow(this::copy);
  }

  /** Follows the queue from the revision that a read returns. */
  private void readAndFollow(Function<KeyView, Long> reading) {
    CompletableFuture<Void> unused =
        keys.read(queue.range(), reading)
            .thenAccept(this::follow)
            .whenComplete(
                (nothing, failure) -> {
                  if (failure != null) {
                    fail(PendingCall.cause(failure));
                  }
                });
  }

  private synchronized long copy(KeyView view) {
    turns.clear();
    turnOf.clear();
    withoutValue.clear();
    view.forEach(
        queue.range(),
        view.revision(),
        keyValue -> {
          put(keyValue, false);
          return true;
        });
    return readLeader(view, view.revision());
  }

  /** Completes the copy of a revision; copies the queue anew if that revision is compacted. */
  private synchronized long readLeader(KeyView view, long revision) {
    if (revision < view.compactedRevision()) {
      return copy(view);
    }
    if (lacksLeaderValue()) {
      put(Objects.requireNonNull(view.get(turns.firstKey().key(), revision)), true);
    }
    return revision;
  }

  private boolean lacksLeaderValue() {
    return !turns.isEmpty() && withoutValue.contains(turns.firstKey());
  }

  private void follow(long revision) {
    Following begun = new Following();
    synchronized (this) {
      publish(revision);
      following = begun;
    }
    begun.start(revision + 1);
  }

  /** One watch on the queue, starting from a copy of it. */
  private final class Following implements KeyAccess.Watcher {
    private KeyAccess.@Nullable Watching watching;
    private boolean over;

    void start(long firstRevision) {
      KeyAccess.Watching begun = keys.watch(List.of(queue.range()), firstRevision, this);
      boolean late;
      synchronized (ElectionObserver.this) {
        watching = begun;
        late = over || closed;
      }
      if (late) {
        begun.close();
      }
    }

    @Override
    public void changed(long revision, List<KeyEvent> events) {
      synchronized (ElectionObserver.this) {
        if (!over) {
          events.forEach(ElectionObserver.this::apply);
          if (lacksLeaderValue()) {
            close();
            readAndFollow(view -> readLeader(view, revision));
          } else {
            publish(revision);
          }
        }
      }
    }

    @Override
    public void ended(Status why) {
      synchronized (ElectionObserver.this) {
        if (over) {
          return;
        }
      }
      close();
      if (why.getCode() == Status.Code.OUT_OF_RANGE) {
        begin(); // history was compacted: only the current leader matters
      } else {
        fail(why.asRuntimeException());
      }
    }

    void close() {
      KeyAccess.Watching current;
      synchronized (ElectionObserver.this) {
        over = true;
        current = watching;
      }
      if (current != null) {
        current.close();
      }
    }
  }

  private void apply(KeyEvent event) {
    if (event instanceof KeyEvent.Put put) {
      put(put.keyValue(), turns.isEmpty() || turns.firstKey().key().equals(put.key()));
    } else {
      remove(event.key());
    }
  }

  private void put(VersionedKeyValue keyValue, boolean isLeader) {
    remove(keyValue.key());
    Turn turn = new Turn(keyValue.createRevision(), keyValue.key());
    turnOf.put(keyValue.key(), turn);
    int bytes = keyValue.value().length();
    if (isLeader || bytes <= WAITER_BYTES_MAX) {
      turns.put(turn, bytes < SHARED_BYTES_MIN ? keyValue : shared(keyValue));
    } else {
      turns.put(turn, keyValue.withoutValue());
      withoutValue.add(turn);
    }
  }

  private static VersionedKeyValue shared(VersionedKeyValue keyValue) {
    synchronized (SHARED) {
      return Objects.requireNonNullElse(
          SHARED.computeIfAbsent(keyValue, WeakReference::new).get(), keyValue);
    }
  }

  private void remove(ByteArray key) {
    Turn turn = turnOf.remove(key);
    if (turn != null) {
      turns.remove(turn);
      withoutValue.remove(turn);
    }
  }

  private void publish(long revision) {
    Map.Entry<Turn, VersionedKeyValue> first = turns.firstEntry();
    if (closed || first == null) {
      return;
    }
    VersionedKeyValue leader = first.getValue();
    if (told == null
        || told.modRevision() != leader.modRevision()
        || !told.key().equals(leader.key())) {
      told = leader;
      listener.leads(leader, revision);
    }
  }

  private synchronized void fail(Throwable cause) {
    if (!closed) {
      closed = true;
      listener.failed(cause);
    }
  }

  @Override
  public void close() {
    Following current;
    synchronized (this) {
      closed = true;
      current = following;
    }
    if (current != null) {
      current.close();
    }
  }
}
