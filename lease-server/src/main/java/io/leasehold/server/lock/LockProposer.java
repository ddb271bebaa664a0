package io.leasehold.server.lock;

import io.grpc.Status;
import io.leasehold.api.v1.AcquireRequest;
import io.leasehold.api.v1.LockStatus;
import io.leasehold.api.v1.ReleaseRequest;
import io.leasehold.core.auth.RequiredPermission;
import io.leasehold.core.auth.User;
import io.leasehold.core.command.Alarm;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.Description;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.TtlBounds;
import io.leasehold.core.time.RandomSource;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.server.auth.AccessChecker;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.config.ServiceSettings;
import io.leasehold.server.keys.KeyReads;
import io.leasehold.server.quota.SpaceQuota;
import io.leasehold.server.route.Reply;
import io.leasehold.server.route.RequestRouter;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Checks acquires and releases, and proposes them to the log. Any thread; nothing blocks. */
public final class LockProposer {
  private final RequestRouter router;
  private final ReplicatedState state;
  private final SpaceQuota quota;
  private final ServiceSettings settings;
  private final RandomSource random;
  private final AccessChecker access;
  private final KeyReads reads;

  public LockProposer(
      RequestRouter router,
      ReplicatedState state,
      SpaceQuota quota,
      ServiceSettings settings,
      RandomSource random,
      AccessChecker access,
      KeyReads reads) {
    this.access = access;
    this.reads = reads;
    this.router = router;
    this.state = state;
    this.quota = quota;
    this.settings = settings;
    this.random = random;
  }

  /**
   * Returns the command for a request, or null after it has refused it.
   *
   * @param isFollowed whether a stream reports what follows
   */
  Command.@Nullable Acquire check(
      AcquireRequest request, Description holder, boolean isFollowed, LockAnswer answer) {
    long ttlMillis =
        request.getTtl() > 0 ? settings.ttlBounds().effectiveMillis(request.getTtl()) : 0;
    long leaseId = request.getLease() != 0 ? request.getLease() : (random.nextLong() >>> 1) | 1;
    Status refusal;
    try {
      Command.Acquire command =
          LockMessages.acquire(
              request,
              leaseId,
              ttlMillis > 0 ? new Command.Grant(leaseId, ttlMillis, holder) : null,
              isFollowed);
      EtcdError error = error(request.getSerializedSize());
      if (ttlMillis == TtlBounds.TOO_LARGE) {
        error = EtcdError.LEASE_TTL_TOO_LARGE;
      } else if (error == null
          && request.getToken() == 0
          && !quota.takes(request.getSerializedSize())) {
        error = EtcdError.NO_SPACE;
      }
      if (error == null) {
        return command;
      }
      refusal = error.status();
    } catch (IllegalArgumentException e) {
      refusal = EtcdError.BAD_LOCK_REQUEST.because(String.valueOf(e.getMessage()));
    }
    answer.fail(LockStatus.newBuilder().setAttempt(request.getAttempt()), refusal);
    return null;
  }

  /** Returns whether waiters may step back, which writes their keys and values again. */
  boolean hasSpaceFor(int bytes) {
    return state.alarms().stream().noneMatch(one -> one.alarm() == Alarm.NO_SPACE)
        && quota.takes(bytes);
  }

  /** Returns why no request of this size is served; null if it is. */
  @Nullable EtcdError error(int requestBytes) {
    return requestBytes > settings.requestBytesMax() ? EtcdError.REQUEST_TOO_LARGE : null;
  }

  /**
   * @param decided runs on the apply thread
   */
  void propose(
      Caller caller,
      Command command,
      Consumer<Outcome.LockDecided> decided,
      Consumer<EtcdError> failed) {
    propose(caller, command, Outcome.LockDecided.class, decided, failed);
  }

  <T extends Outcome> void propose(
      Caller caller,
      Command command,
      Class<T> expected,
      Consumer<T> decided,
      Consumer<EtcdError> failed) {
    router.propose(
        caller.identity(),
        command,
        Reply.of(
            outcome -> {
              if (expected.isInstance(outcome)) {
                decided.accept(expected.cast(outcome));
              } else {
                failed.accept(
                    Objects.requireNonNullElse(EtcdError.refusal(outcome), EtcdError.FAILED));
              }
            },
            failure -> failed.accept(EtcdError.of(failure))));
  }

  void release(Caller caller, ReleaseRequest request, LockAnswer answer) {
    LockStatus.Builder about =
        LockStatus.newBuilder()
            .setKey(request.getKey())
            .setToken(request.getToken())
            .setAttempt(request.getAttempt());
    EtcdError error = error(request.getSerializedSize());
    if (error != null) {
      answer.fail(about, error.status());
      return;
    }
    Command.Release command;
    try {
      command = LockMessages.release(request);
    } catch (IllegalArgumentException e) {
      answer.fail(about, EtcdError.BAD_LOCK_REQUEST.because(String.valueOf(e.getMessage())));
      return;
    }
    release(
        caller,
        command,
        lock ->
            answer.send(
                about
                    .setState(LockMessages.state(lock.state()))
                    .setToken(lock.token())
                    .setLease(LockMessages.leaseOf(command.key())),
                lock.revision()),
        why -> answer.fail(about, why.status()));
  }

  /**
   * Proposes a release, which names the key's lease if that came with the lock. The leader delays
   * the renewals of a lease that is named, and ends it if the outcome stays unknown, so this must
   * be certain.
   */
  void release(
      Caller caller,
      Command.Release release,
      Consumer<Outcome.LockDecided> decided,
      Consumer<EtcdError> failed) {
    long leaseId = LockMessages.leaseOf(release.key());
    Command ending =
        new Command.Release(release.key(), release.token(), release.attempt(), leaseId);
    Runnable withLease =
        () -> ifMayEnd(caller, leaseId, () -> propose(caller, ending, decided, failed), failed);
    // An acquire in doubt may grant the lease just before the release is applied.
    Consumer<Outcome.LockDecided> checked =
        lock -> {
          if (lock.state() == Outcome.LockState.RELEASED && isForOneLock(leaseId)) {
            withLease.run();
          } else {
            decided.accept(lock);
          }
        };
    Runnable proposing =
        () -> {
          if (isForOneLock(leaseId)) {
            withLease.run();
          } else {
            propose(caller, release, checked, failed);
          }
        };
    if (leaseId == 0 || state.leases().get(leaseId) != null) {
      proposing.run();
    } else {
      router.readBarrier(proposing, failure -> failed.accept(EtcdError.of(failure)));
    }
  }

  private boolean isForOneLock(long leaseId) {
    Lease lease = leaseId == 0 ? null : state.leases().get(leaseId);
    return lease != null && lease.holder().isForOneLock();
  }

  /** The log would refuse another user too, but only after it has delayed the lease's renewals. */
  private void ifMayEnd(Caller caller, long leaseId, Runnable allowed, Consumer<EtcdError> failed) {
    Lease lease = state.leases().get(leaseId);
    User user = caller.userIn(access.auth());
    if (!access.isOn() || lease == null || (user != null && user.id() == lease.owner())) {
      allowed.run();
      return;
    }
    Consumer<KeyReadTransaction> check =
        view -> {
          EtcdError refusal =
              access.refusal(caller, List.of(new RequiredPermission.RevokeLease(leaseId)), view);
          if (refusal == null) {
            allowed.run();
          } else {
            failed.accept(refusal);
          }
        };
    router.readBarrier(
        () -> reads.read(true, check, failed), failure -> failed.accept(EtcdError.of(failure)));
  }

  /** Returns the name that the holder of a lease has given itself; empty for none. */
  String holderOf(long leaseId) {
    Lease lease = state.leases().get(leaseId);
    return lease == null ? "" : lease.holder().description().name();
  }

  /** Returns the TTL of a lease in seconds; 0 if it is gone. */
  long ttlOf(long leaseId) {
    Lease lease = state.leases().get(leaseId);
    return lease == null ? 0 : TimeUnit.MILLISECONDS.toSeconds(lease.ttlMillis());
  }
}
