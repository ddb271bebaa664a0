package io.leasehold.cli.command;

import io.leasehold.cli.time.Clocks;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LeaseState;
import io.leasehold.client.LeaseholdException;
import io.leasehold.client.LossReason;
import io.leasehold.client.OutcomeUnknownException;
import io.leasehold.client.Session;
import io.leasehold.client.UnavailableException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes the lock of a {@link LockCommand}, through outages if the user allows time for them. One
 * thread.
 */
final class LockWait {
  /** A shorter wait could be over before a starting process has sent its request. */
  private static final Duration SHORT_WAIT = Duration.ofSeconds(2);

  private static final Duration PAUSE = Duration.ofMillis(100);

  /** Holds a lock of the calling thread, and its session, which ends with the client. */
  record Taken(Session session, Claim lock) {}

  private final LeaseClient client;
  private final Clocks clocks;
  private final Consumer<String> notes;
  private final @Nullable Duration forLock;
  private final @Nullable Duration period;
  private long begunNanos;

  /** The time in the queue before outages, which does not use up the period. */
  private long queuedNanos;

  /** The latest sign of an outage; null before the first. */
  private @Nullable LeaseholdException outage;

  /**
   * @param forLock the value of {@code --wait}; null for no limit
   * @param period the value of {@code --once-per}; null if there is none
   */
  LockWait(
      LeaseClient client,
      Clocks clocks,
      @Nullable Duration forLock,
      @Nullable Duration period,
      Consumer<String> notes) {
    this.notes = notes;
    this.client = client;
    this.clocks = clocks;
    this.forLock = forLock;
    this.period = period;
    begunNanos = clocks.nanoTime();
  }

  /**
   * Returns the lock; empty if the wait has ended in its queue.
   *
   * @throws LeaseholdException for a refusal, or for an outage that outlasts the wait
   */
  Optional<Taken> take(Function<Session, Claim> claimOf, Duration ttl) throws InterruptedException {
    for (boolean isFirst = true; ; isFirst = false) {
      long roundNanos = clocks.nanoTime();
      try {
        Session session = openSession(ttl);
        return takeUnder(session, claimOf.apply(session));
      } catch (UnavailableException | OutcomeUnknownException e) {
        outage = e;
      } catch (LeaseLostException e) {
        if (e.reason() == LossReason.REVOKED) {
          // An operator has removed this waiter.
          throw e;
        }
        queuedNanos += clocks.nanoTime() - roundNanos;
        outage = e;
      }
      if (leftForCluster().isZero() || isBadCertificate(outage)) {
        throw outage;
      }
      if (isFirst) {
        notes.accept("Note: waiting for the cluster: " + outage.getMessage());
      }
      clocks.pause(PAUSE);
    }
  }

  /** Gives the first request its whole timeout, and later ones what is left of the wait. */
  private Session openSession(Duration ttl) throws InterruptedException {
    LeaseholdException last = outage;
    FutureTask<Session> opening = new FutureTask<>(() -> client.openSession(ttl));
    new Thread(opening, "leasectl-session").start();
    try {
      if (last != null) {
        return opening.get(leftForCluster().toMillis() + 1, TimeUnit.MILLISECONDS);
      }
      Session first = opening.get();
      // The time until now was start-up.
      begunNanos = clocks.nanoTime();
      return first;
    } catch (TimeoutException e) {
      throw Objects.requireNonNull(last);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException failure
          ? failure
          : new IllegalStateException(e);
    }
  }

  private Optional<Taken> takeUnder(Session session, Claim lock) throws InterruptedException {
    try {
      if (acquire(lock) && awaitRenewal(session)) {
        return Optional.of(new Taken(session, lock));
      }
      if (session.state() != LeaseState.ALIVE) {
        notes.accept("Note: the cluster has stopped answering, so the lock may be free");
      }
      return Optional.empty();
    } catch (LeaseholdException e) {
      session.close();
      throw e;
    }
  }

  private boolean acquire(Claim lock) throws InterruptedException {
    if (forLock == null) {
      lock.acquire();
      return true;
    }
    if (forLock.compareTo(SHORT_WAIT) >= 0) {
      return lock.tryAcquire(left(forLock));
    }
    return lock.tryAcquire(Duration.ZERO)
        || (!left(forLock).isZero() && lock.tryAcquire(left(forLock)));
  }

  /**
   * Returns whether the session is alive within the wait. After an outage the grant may precede the
   * renewal, and the command would get TERM at once.
   */
  private boolean awaitRenewal(Session session) throws InterruptedException {
    while (session.state() == LeaseState.AT_RISK) {
      if (forLock != null && left(forLock).isZero()) {
        return false;
      }
      clocks.pause(PAUSE);
    }
    Optional<LossReason> loss = session.lossReason();
    if (loss.isPresent()) {
      throw new LeaseLostException("the lease ended as the lock was granted", loss.get());
    }
    return true;
  }

  private Duration leftForCluster() {
    return Stream.of(forLock, period == null ? null : period.plusNanos(queuedNanos))
        .filter(Objects::nonNull)
        .min(Duration::compareTo)
        .map(this::left)
        .orElse(Duration.ZERO);
  }

  private Duration left(Duration most) {
    Duration left = most.minusNanos(clocks.nanoTime() - begunNanos);
    return left.isNegative() ? Duration.ZERO : left;
  }

  private static boolean isBadCertificate(@Nullable Throwable failure) {
    return failure != null
        && (failure instanceof CertificateException || isBadCertificate(failure.getCause()));
  }
}
