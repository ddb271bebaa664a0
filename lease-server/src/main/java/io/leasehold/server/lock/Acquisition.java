package io.leasehold.server.lock;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.grpc.Status;
import io.leasehold.api.v1.AcquireRequest;
import io.leasehold.api.v1.LockStatus;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.command.Outcome.LockState;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.core.state.LockDelay;
import io.leasehold.server.auth.AuditLog;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.EtcdError;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes one attempt of an acquire through the log and the queue to its answer. Any thread.
 *
 * <p>A waiter is answered by whoever removes its claim: its turn, the end of its key, a later
 * attempt, or its time limit. A waiter that steps back gets a new claim.
 */
final class Acquisition {
  private static final Logger LOG = LoggerFactory.getLogger(Acquisition.class);

  private static final String DELAYED =
      "the restored cluster grants no lock until former holders have had time to stop; for the time left, run: leasectl lease timetolive "
          + Long.toHexString(LockDelay.LEASE_ID);

  private final LockContext context;
  private final Caller caller;

  /** Has neither the value nor the labels, which would multiply the memory of a waiter. */
  private final Command.Acquire command;

  private volatile Command.@Nullable Acquire unproposed;
  private final ByteArray key;

  /** Negative for no limit. */
  private final long waitMillis;

  private final @Nullable PriorityClaim priority;

  /** Learns of the queue, the grant and the loss; null for a call that waits for its one answer. */
  private final LockStream.@Nullable Request stream;

  private volatile LockAnswer answer;
  private volatile Outcome.@Nullable LockDecided decision;
  private volatile @Nullable Waiting waiting;
  private volatile @Nullable Future<?> timeLimit;
  private volatile boolean isAbandoned;
  private volatile boolean hasWarned;
  private volatile @Nullable ByteArray keyInDoubt;

  Acquisition(
      LockContext context,
      Caller caller,
      Command.Acquire command,
      AcquireRequest request,
      LockAnswer answer,
      LockStream.@Nullable Request stream) {
    this.context = context;
    this.caller = caller;
    this.unproposed = command;
    this.command = command.withoutContent();
    this.key = command.key();
    this.waitMillis = request.getWaitMillis();
    this.priority =
        request.getPriority() == 0
            ? null
            : new PriorityClaim(
                context,
                caller,
                this.command,
                request.getPriorityAfterMillis(),
                this::priorityPostponed);
    this.answer = answer;
    this.stream = stream;
  }

  void begin() {
    Command.Acquire whole = Objects.requireNonNull(unproposed);
    unproposed = null;
    ClaimMemory memory = context.claims().memory();
    long bytes = isRepeated(whole) ? 0 : bytesAtMost();
    if (memory.tryReserve(bytes)) {
      propose(whole, bytes);
      return;
    }
    var unused =
        memory
            .reserveIfQueued(bytes, context.keysOf().apply(caller), key)
            .whenComplete(
                (reserved, failure) -> {
                  if (failure == null) {
                    propose(whole, bytes);
                  } else {
                    fail(command.token(), Status.fromThrowable(failure));
                  }
                });
  }

  private void propose(Command.Acquire whole, long bytes) {
    ClaimMemory memory = context.claims().memory();
    context
        .proposer()
        .propose(
            caller,
            whole,
            lock -> {
              memory.endReservation(bytes);
              decided(lock);
            },
            why -> {
              memory.endReservation(bytes);
              fail(command.token(), why.status());
            });
  }

  /** Returns whether an earlier attempt is known to have created the key. */
  private boolean isRepeated(Command.Acquire whole) {
    return whole.token() != 0
        || (whole.grant() != null && context.proposer().ttlOf(whole.leaseId()) != 0);
  }

  /** Returns the memory of the largest claim that this attempt may leave. */
  private long bytesAtMost() {
    if (waitMillis != 0) {
      return ClaimMemory.ofWaiter(key, stream == null);
    }
    return stream == null ? 0 : ClaimMemory.ofHolder(key);
  }

  /**
   * Gives up the key, because the client will not learn of it and cannot repeat the request. A key
   * that held the lock before the request stays.
   */
  void abandon() {
    isAbandoned = true;
    Outcome.LockDecided lock = decision;
    if (lock != null && (lock.state() == LockState.QUEUED || lock.isNew())) {
      stopWaiting();
      leave(lock);
    }
  }

  /** Removes the claim; returns false if it was decided already. */
  @SuppressWarnings("ReferenceEquality")
  @CanIgnoreReturnValue
  private boolean stopWaiting() {
    Waiting tried = null;
    for (Waiting claim = waiting; claim != null && claim != tried; claim = waiting) {
      if (context.claims().remove(claim)) {
        claim.finish();
        return true;
      }
      tried = claim;
    }
    return false;
  }

  private void decided(Outcome.LockDecided lock) {
    decision = lock;
    if (isAbandoned) {
      abandon();
    } else if (lock.state() == LockState.HELD) {
      held(lock, lock.revision());
    } else if (lock.state() != LockState.QUEUED) {
      answer.send(refusal(lock, lock.state()), lock.revision());
    } else if (waitMillis == 0) {
      leave(lock);
    } else {
      await(lock);
    }
  }

  private void held(Outcome.LockDecided lock, long revision) {
    Runnable grant = () -> answer.send(status(lock, LockState.HELD), revision);
    if (stream == null) {
      grant.run();
    } else {
      stream.hold(key, lock.token(), lock.attempt(), grant);
    }
  }

  private void await(Outcome.LockDecided lock) {
    Waiting claim = new Waiting(lock);
    waiting = claim;
    if (stream != null) {
      String warning = context.locks().isDelayed() ? DELAYED : "";
      answer.send(status(lock, LockState.QUEUED).setWarning(warning), lock.revision());
      answer = stream;
    }
    if (context.claims().await(claim, command.rule())) {
      if (waitMillis > 0 && timeLimit == null) {
        startTimer(lock);
      }
      if (priority != null) {
        priority.waitsWith(lock.token());
      }
      if (stream != null) {
        stream.track(claim);
      }
    }
  }

  /** Tells a caller that gives up what a waiter would be told. Apply thread. */
  private LockStatus.Builder refusal(Outcome.LockDecided lock, LockState state) {
    if (state != LockState.NOT_ACQUIRED) {
      return status(lock, state);
    } else if (context.locks().isDelayed()) {
      return status(lock, state).setWarning(DELAYED);
    }
    ByteArray older = context.locks().queues().olderInDoubt(command.rule(), Long.MAX_VALUE);
    return status(lock, state).setWarning(older == null ? "" : describeKeyInDoubt(older));
  }

  private String describeKeyInDoubt(ByteArray older) {
    boolean isReadable =
        context.keysOf().apply(caller).readRefusal(KeyBounds.single(older)) == null;
    return (isReadable ? "the key " + older : "a key that you may not read")
        + " is ahead of it, which may not be a lock's. If it is not, give it another name";
  }

  private void priorityPostponed(String cause) {
    Waiting claim = waiting;
    if (claim != null && !hasWarned) {
      hasWarned = true;
      warn(claim, "its priority does not count while " + cause);
    }
  }

  private void warn(Waiting claim, String warning) {
    LOG.warn("{} waits, and {}", AuditLog.nameOf(KeyBounds.single(key)), warning);
    if (stream != null) {
      context
          .claims()
          .ifOpen(
              claim,
              () -> answer.send(status(claim.lock, LockState.QUEUED).setWarning(warning), 0));
    }
  }

  private void startTimer(Outcome.LockDecided lock) {
    Runnable giveUp =
        () -> {
          if (stopWaiting()) {
            leave(lock);
          }
        };
    try {
      timeLimit = context.timer().schedule(giveUp, waitMillis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      fail(lock.token(), EtcdError.STOPPED.status());
    }
  }

  /** Deletes the key unless a later attempt has touched it. */
  private void leave(Outcome.LockDecided lock) {
    context
        .proposer()
        .release(
            caller,
            new Command.Release(key, lock.token(), lock.attempt(), 0),
            left ->
                answer.send(
                    refusal(
                        lock,
                        left.state() == LockState.SUPERSEDED
                            ? left.state()
                            : LockState.NOT_ACQUIRED),
                    left.revision()),
            why -> fail(lock.token(), why.status()));
  }

  private LockStatus.Builder status(Outcome.LockDecided lock, LockState state) {
    boolean hasKey = state == LockState.HELD || state == LockState.QUEUED;
    return LockMessages.status(key, lock.token())
        .setState(LockMessages.state(state))
        .setLease(command.leaseId())
        .setAttempt(lock.attempt())
        .setTtl(hasKey ? context.proposer().ttlOf(command.leaseId()) : 0);
  }

  private void fail(long token, Status why) {
    answer.fail(LockMessages.status(key, token).setAttempt(command.attempt()), why);
  }

  private final class Waiting extends Claim {
    private final Outcome.LockDecided lock;

    Waiting(Outcome.LockDecided lock) {
      super(Acquisition.this.key, lock.token());
      this.lock = lock;
    }

    @Override
    long heapBytes() {
      return bytesAtMost();
    }

    /** Frees what the claim has taken, once it is removed. */
    void finish() {
      Future<?> running = timeLimit;
      if (running != null) {
        running.cancel(false);
      }
      if (priority != null) {
        priority.end();
      }
      if (stream != null) {
        stream.untrack(this);
      }
    }

    @Override
    void admitted(VersionedKeyValue own, long revision) {
      finish();
      KeyAccess keys = context.keysOf().apply(caller);
      for (ByteArray prefix : command.rule().readPrefixes()) {
        Status refusal = keys.readRefusal(KeyBounds.prefix(prefix));
        if (refusal != null) {
          failWaiting(refusal);
          return;
        }
      }
      held(lock, revision);
    }

    @Override
    void gone(boolean isReleased) {
      VersionedKeyValue steppedBack = context.locks().find(key, token);
      if (steppedBack == null || steppedBack.createRevision() == token) {
        end(isReleased ? LockState.RELEASED : LockState.LOST);
        return;
      }
      if (stream != null) {
        stream.untrack(this);
      }
      long revision = steppedBack.createRevision();
      await(new Outcome.LockDecided(LockState.QUEUED, revision, lock.attempt(), false, revision));
    }

    @Override
    void behindKeyInDoubt(ByteArray older) {
      if (!Objects.equals(older, keyInDoubt)) {
        keyInDoubt = older;
        warn(this, describeKeyInDoubt(older));
      }
    }

    @Override
    boolean hasPriority() {
      return priority != null;
    }

    @Override
    int duePriority() {
      return priority != null && priority.isDue() ? command.options().priority() : 0;
    }

    @Override
    void queueChanged() {
      if (priority != null) {
        priority.assertIfDue();
      }
    }

    @Override
    void superseded() {
      end(LockState.SUPERSEDED);
    }

    private void end(LockState state) {
      finish();
      answer.send(status(lock, state), context.headers().current().getRevision());
    }

    /**
     * A client that does not number its attempts cannot release a key that it was never told of.
     */
    private void failWaiting(Status why) {
      fail(token, why);
      if (command.attempt() == 0) {
        context
            .proposer()
            .release(
                caller,
                new Command.Release(key, token, lock.attempt(), 0),
                left -> {},
                error -> {});
      }
    }

    @Override
    long attempt() {
      return lock.attempt();
    }

    @Override
    void abandoned() {
      finish();
    }
  }
}
