package io.leasehold.client.sim;

import io.leasehold.api.v1.AcquireRequest;
import io.leasehold.api.v1.FollowedLock;
import io.leasehold.api.v1.LockRequest;
import io.leasehold.api.v1.LockResponse;
import io.leasehold.api.v1.LockResponses;
import io.leasehold.api.v1.LockStatus;
import io.leasehold.api.v1.LockStatus.State;
import io.leasehold.api.v1.PendingHandOver;
import io.leasehold.api.v1.ReleaseRequest;
import io.leasehold.core.command.AcquireOptions;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.HandOverRecord;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.QueueRule;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.core.state.LockTable;

/** Applies one request of a stream of locks, and reports what becomes of its key. */
final class ServedLock implements SimulatedMember.Subscription {
  private final SimulatedMember member;
  private final SimulatedMember.Peer peer;
  private final LockRequest request;
  private ByteArray key;
  private long token;
  private HandOverRecord told;

  /** Null unless the key waits. */
  private QueueRule rule;

  ServedLock(SimulatedMember member, SimulatedMember.Peer peer, LockRequest request) {
    this.member = member;
    this.peer = peer;
    this.request = request;
  }

  void serve() {
    State state =
        request.hasAcquire()
            ? acquire(request.getAcquire())
            : request.hasRelease() ? release(request.getRelease()) : follow(request.getFollow());
    send(status(state));
    if (state == State.HELD || state == State.QUEUED || state == State.FOLLOWED) {
      member.subscribe(this);
    }
  }

  private State acquire(AcquireRequest asked) {
    String mode = asked.getMode().name().replace("CANDIDATE", "EXCLUSIVE");
    QueueRule wanted =
        new QueueRule(
            KeyCalls.bytes(asked.getName()),
            QueueRule.Mode.valueOf(mode),
            Math.max(1, asked.getPermits()));
    long lease = asked.getLease();
    Command.Grant grant =
        asked.getTtl() == 0 ? null : new Command.Grant(lease, asked.getTtl() * 1000);
    var options = new AcquireOptions(asked.getWaitMillis() != 0, true, asked.getPriority());
    var command =
        new Command.Acquire(
            wanted,
            asked.getNumber(),
            KeyCalls.bytes(asked.getValue()),
            lease,
            grant,
            asked.getAttempt(),
            asked.getToken(),
            options);
    var decided = (Outcome.LockDecided) member.apply(command);
    if (grant != null && decided.isNew()) {
      member.renew(member.machine.leases().get(lease));
    }
    key = command.key();
    token = decided.token();
    rule = decided.state() == Outcome.LockState.QUEUED ? wanted : null;
    return State.valueOf(decided.state().name());
  }

  private State release(ReleaseRequest asked) {
    long lease = Long.parseLong(asked.getKey().toStringUtf8().replaceAll(".*/|-.*", ""), 16);
    var command =
        new Command.Release(
            KeyCalls.bytes(asked.getKey()), asked.getToken(), asked.getAttempt(), lease);
    return State.valueOf(((Outcome.LockDecided) member.apply(command)).state().name());
  }

  private State follow(FollowedLock asked) {
    key = KeyCalls.bytes(asked.getKey());
    token = asked.getToken();
    return member.machine.locks().queues().find(key, token) == null ? State.LOST : State.FOLLOWED;
  }

  @Override
  public boolean publish() {
    LockTable locks = member.machine.locks();
    VersionedKeyValue own = locks.find(key, token);
    if (own == null || own.leaseId() == 0) {
      send(status(locks.wasReleased(key, token) ? State.RELEASED : State.LOST));
      return false;
    }
    if (rule != null && locks.admits(rule, token)) {
      rule = null;
      send(status(State.HELD));
    }
    HandOverRecord asked = locks.notes().of(own.leaseId(), key).request();
    if (asked != null && !asked.equals(told)) {
      told = asked;
      send(
          status(State.HAND_OVER)
              .setHandOver(
                  PendingHandOver.newBuilder()
                      .setBy("root")
                      .setReason(asked.reason())
                      .setWithinMillis(asked.withinMillis())));
    }
    return true;
  }

  private LockStatus.Builder status(State state) {
    return LockStatus.newBuilder().setState(state).setToken(token);
  }

  private void send(LockStatus.Builder status) {
    peer.send(
        LockResponses.newBuilder()
            .addResponses(LockResponse.newBuilder().setId(request.getId()).setStatus(status))
            .build());
  }

  @Override
  public SimulatedMember.Peer peer() {
    return peer;
  }

  @Override
  public boolean waitsFor(ByteArray other) {
    return rule != null && !other.equals(key) && other.startsWith(rule.prefix());
  }

  @Override
  public boolean dependsOn(ByteArray lockKey) {
    return isWaiting() || lockKey.equals(key);
  }

  @Override
  public boolean isWatch() {
    return false;
  }

  @Override
  public boolean isWaiting() {
    return rule != null;
  }
}
