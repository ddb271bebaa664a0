package io.leasehold.server.lock;

import io.leasehold.api.v1.AcquireRequest;
import io.leasehold.api.v1.LockRequest;
import io.leasehold.api.v1.LockStatus;
import io.leasehold.api.v1.ReleaseRequest;
import io.leasehold.core.auth.RequiredPermission;
import io.leasehold.core.command.AcquireOptions;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.QueueRule;
import io.leasehold.core.state.CommandPermissions;
import io.leasehold.server.auth.AuditLog;
import io.leasehold.server.keys.KeyMessages;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks the requests of the service Locks, and translates them to commands. Stateless. */
public final class LockMessages {
  /** Stands for the lease that the member will choose. */
  private static final long ANY_LEASE = 1;

  private LockMessages() {}

  /**
   * Returns the permissions that a request needs, as far as it shows them.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  public static List<RequiredPermission> permissions(AcquireRequest request) {
    long leaseId = request.getLease() == 0 ? ANY_LEASE : request.getLease();
    return CommandPermissions.of(acquire(request, leaseId, null, false));
  }

  /**
   * @throws IllegalArgumentException with the reason, if the request is invalid
   */
  static Command.Acquire acquire(
      AcquireRequest request, long leaseId, Command.@Nullable Grant grant, boolean isFollowed) {
    AcquireRequest.Mode mode = request.getMode();
    boolean isPermit = mode == AcquireRequest.Mode.PERMIT;
    boolean hasOneKey =
        mode == AcquireRequest.Mode.EXCLUSIVE || mode == AcquireRequest.Mode.CANDIDATE;
    require(!request.getName().isEmpty(), "the name is empty");
    require(mode != AcquireRequest.Mode.UNRECOGNIZED, "the mode is unknown");
    require(
        isPermit ? request.getPermits() >= 1 : request.getPermits() == 0,
        "permits must be from 1 to 2147483647 for the mode PERMIT, and unset for others");
    require(
        !hasOneKey || request.getNumber() == 0,
        "only the modes READ, WRITE and PERMIT take a number");
    require(
        mode != AcquireRequest.Mode.CANDIDATE || !request.getValue().isEmpty(),
        "a candidate needs a value");
    require(request.getTtl() >= 0, "the TTL is negative");
    require(request.getLease() != 0 || request.getTtl() != 0, "give a lease or a TTL");
    require(
        request.getLease() != 0 || (request.getAttempt() <= 1 && request.getToken() == 0),
        "a repeated request must name its lease");
    require(request.getWaitMillis() >= -1, "wait_millis must be -1, 0 or more");
    require(
        hasOneKey || request.getPriority() == 0,
        "only the modes EXCLUSIVE and CANDIDATE take a priority");
    require(
        request.getPriorityAfterMillis() == 0
            || (request.getPriorityAfterMillis() > 0 && request.getPriority() != 0),
        "priority_after_millis needs a priority, and must not be negative");
    QueueRule.Mode kind =
        hasOneKey ? QueueRule.Mode.EXCLUSIVE : QueueRule.Mode.valueOf(mode.name());
    return new Command.Acquire(
        new QueueRule(
            KeyMessages.bytes(request.getName()), kind, Math.max(1, request.getPermits())),
        request.getNumber(),
        KeyMessages.bytes(request.getValue()),
        leaseId,
        grant,
        request.getAttempt(),
        request.getToken(),
        new AcquireOptions(request.getWaitMillis() != 0, isFollowed, request.getPriority()));
  }

  /** Returns the command without a lease to end. */
  static Command.Release release(ReleaseRequest request) {
    return new Command.Release(
        KeyMessages.bytes(request.getKey()), request.getToken(), request.getAttempt(), 0);
  }

  private static void require(boolean isValid, String otherwise) {
    if (!isValid) {
      throw new IllegalArgumentException(otherwise);
    }
  }

  /** Returns the audit log's text for an acquire or a release. */
  static String describe(LockRequest request) {
    AcquireRequest acquire = request.getAcquire();
    return request.hasAcquire()
        ? "name="
            + AuditLog.nameOf(KeyMessages.bytes(acquire.getName()).toString())
            + " lease="
            + Long.toHexString(acquire.getLease())
        : "key=" + AuditLog.nameOf(KeyMessages.bytes(request.getRelease().getKey()).toString());
  }

  /** Returns the lease that the key of a lock names; 0 if it is no such key. */
  static long leaseOf(ByteArray key) {
    String text = new String(key.array(), StandardCharsets.ISO_8859_1);
    int from = text.lastIndexOf('/') + 1;
    int dash = text.indexOf('-', from);
    try {
      return Long.parseUnsignedLong(text, from, dash < 0 ? text.length() : dash, 16);
    } catch (NumberFormatException e) {
      return 0;
    }
  }

  static LockStatus.State state(Outcome.LockState state) {
    return LockStatus.State.valueOf(state.name());
  }

  /** Begins the status of a key. */
  static LockStatus.Builder status(ByteArray key, long token) {
    return LockStatus.newBuilder().setKey(KeyMessages.field(key)).setToken(token);
  }
}
