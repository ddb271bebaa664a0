package io.leasehold.client.internal.protocol;

import io.leasehold.client.Bytes;
import io.leasehold.client.GrantedLease;
import io.leasehold.client.HandOverRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes one key through the queue of a lock, by the lock service or by etcd's recipe. Any thread
 * calls it and its listeners; nothing blocks.
 */
public interface LockProtocol {
  /** Sends an acquire, and repeats it on other members as needed. */
  Ticket acquire(Request request, Listener listener);

  /** Represents the lock service, which a cluster may lack, and which grants a lease with a key. */
  interface Service extends LockProtocol {
    /** Returns false for a while after the cluster has shown that it lacks the service. */
    boolean isAvailable();

    long newLeaseId();

    /** Describes the last failure since the last response; empty if there is none. */
    String problem();
  }

  /**
   * Describes an acquire.
   *
   * @param ttl null if the key's lease exists; otherwise it is granted with the key
   * @param incarnation the only incarnation in which the request is valid
   */
  record Request(
      LockSpec lock,
      long leaseId,
      Bytes key,
      @Nullable Duration ttl,
      boolean waits,
      long incarnation) {}

  /** Receives the result of an acquire. Unless the lock is held, a release must follow. */
  interface Listener {
    /** Takes the lease that came with the key. Its TTL counts from the first attempt. */
    void granted(GrantedLease lease, boolean isRepeated);

    /** Notes that the lock is not free, and the key waits. */
    void queued();

    void decided(Outcome outcome);

    void failed(Throwable failure);

    /** Passes an event to the holder, in order with the decision. */
    void toHolder(Consumer<HoldListener> event);

    /** Notes that an attempt without a response may create the key even after its release. */
    void mayCreateLate();
  }

  /** Receives what becomes of a key that holds its lock. */
  interface HoldListener {
    void gone();

    void asked(HandOverRequest request);

    /** A deletion would not be reported, until {@link #followed}. */
    void unfollowed(Throwable why);

    void followed();

    /** A deletion may have been missed; later ones are reported. */
    void missed();
  }

  /** Lists the results of a release. */
  enum Removal {
    /** The key is deleted, and a lease that came with it has ended. */
    RELEASED,
    WAS_GONE,
    /** No attempt can have had an effect. */
    NOT_NEEDED,
    /** The caller has to delete the key, which may exist. */
    BY_DELETE
  }

  /** Represents one key from its request to its release. */
  interface Ticket {
    /** Returns the key's create revision, which rises if it steps back; 0 while it is unknown. */
    long token();

    /** Returns about how many acquires of the client lack their first response, up to this one. */
    long backlog();

    /**
     * Tries again to follow a held key, which was read at a revision of the current incarnation.
     */
    void followAgain(long revision);

    /** Stops repeating the request and following the key. Removes nothing. */
    void forget();

    /** Undoes all attempts. Fails after the request timeout, and may be called again then. */
    CompletableFuture<Removal> release();
  }
}
