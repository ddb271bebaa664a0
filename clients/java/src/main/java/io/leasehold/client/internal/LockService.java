package io.leasehold.client.internal;

import io.leasehold.client.Bytes;
import io.leasehold.client.GrantedLease;
import io.leasehold.client.HandOverRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Acquires and releases locks that the cluster decides in its log. Where it answers {@link
 * Outcome#UNSUPPORTED}, the caller uses etcd's recipe on the same key. Any thread; all futures are
 * direct.
 */
public interface LockService {
  /** Lists the ways in which a key competes with the other keys of its name. */
  enum Mode {
    EXCLUSIVE,
    READ,
    WRITE,
    PERMIT,
    CANDIDATE
  }

  /** Lists how an acquire waits. The caller ends a wait by a release. */
  enum Wait {
    NONE,
    /** Fails if no member gives a first answer within the request timeout. */
    IN_QUEUE,
    THROUGH_OUTAGES
  }

  /** Lists how an acquire, a hold or a release ends. */
  enum Outcome {
    HELD,
    NOT_ACQUIRED,
    RELEASED,
    /** The key is gone without a release. */
    LOST,
    /** The client has moved to another history since the request was made. */
    FORMER_HISTORY,
    UNSUPPORTED
  }

  /** Describes a key in the queue of a name; {@code bytes} follows from the other components. */
  record Key(Bytes name, Mode mode, int permits, long leaseId, long number, Bytes bytes) {}

  /**
   * Describes an acquire.
   *
   * @param ttl null if the key's lease exists; otherwise it is granted with the key
   * @param history the only history in which the request is valid
   * @param afterMillis how long a key with a priority waits before that counts; 0 for the default
   */
  record Request(
      Key key,
      Bytes value,
      @Nullable Duration ttl,
      Wait waiting,
      long history,
      int priority,
      long afterMillis) {
    public Request(Key key, Bytes value, @Nullable Duration ttl, Wait waiting, long history) {
      this(key, value, ttl, waiting, history, 0, 0);
    }
  }

  /**
   * Describes a key that has joined its queue.
   *
   * @param lease counted from the first attempt; meaningful if it was granted with the key
   * @param isRepeated whether an earlier attempt had no answer
   */
  record Position(GrantedLease lease, boolean isRepeated) {}

  /** Represents one acquisition from its request to its release. */
  interface Ticket {
    /** Completes before {@link #decided} if the key joins its queue, and otherwise never. */
    CompletableFuture<Position> joined();

    /** Completes when the wait is over. Unless the lock is held, {@link #release} must follow. */
    CompletableFuture<Outcome> decided();

    /** Completes when the held key is gone, or the service cannot report that any more. */
    CompletableFuture<Outcome> ended();

    /**
     * Returns the key's create revision, which rises if it steps back while it waits; 0 before it
     * has joined.
     */
    long token();

    /** Completes when the holder is first asked to hand over, and otherwise never. */
    CompletableFuture<HandOverRequest> handOver();

    /** Stops repeating the request and following the key. Removes nothing. */
    void forget();

    /**
     * Removes whatever any attempt has created or may still create, including a lease that came
     * with the key. Fails after the request timeout, and may be called again then.
     *
     * @return {@link Outcome#NOT_ACQUIRED}, without a request, if no attempt can have had an effect
     */
    CompletableFuture<Outcome> release();
  }

  /** Returns false for a while after the cluster has shown that it lacks the service. */
  boolean isAvailable();

  /** Returns an ID for a lease that is granted with a key. */
  long newLeaseId();

  /**
   * Sends an acquire, and repeats it on other members as needed.
   *
   * @throws IllegalArgumentException if the TTL is not positive
   */
  Ticket acquire(Request request);
}
