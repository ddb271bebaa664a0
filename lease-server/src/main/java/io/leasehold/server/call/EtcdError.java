package io.leasehold.server.call;

import io.grpc.Status;
import io.grpc.Status.Code;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.key.KeyRefusal;
import io.leasehold.server.route.RequestFailure;
import org.jspecify.annotations.Nullable;

/**
 * Lists the errors that clients can receive, with etcd's codes and texts. Clients match on the
 * texts: they are byte for byte what etcd sends.
 */
public enum EtcdError {
  LEASE_NOT_FOUND(Code.NOT_FOUND, "etcdserver: requested lease not found"),
  LEASE_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: lease already exists"),
  LEASE_TTL_TOO_LARGE(Code.OUT_OF_RANGE, "etcdserver: too large lease TTL"),
  EMPTY_KEY(Code.INVALID_ARGUMENT, "etcdserver: key is not provided"),
  /** Also etcd's response to an empty operation. */
  KEY_NOT_FOUND(Code.INVALID_ARGUMENT, "etcdserver: key not found"),
  VALUE_PROVIDED(Code.INVALID_ARGUMENT, "etcdserver: value is provided"),
  LEASE_PROVIDED(Code.INVALID_ARGUMENT, "etcdserver: lease is provided"),
  TOO_MANY_OPERATIONS(Code.INVALID_ARGUMENT, "etcdserver: too many operations in txn request"),
  DUPLICATE_KEY(Code.INVALID_ARGUMENT, "etcdserver: duplicate key given in txn request"),
  /** A comparison operator or target that the API does not define; etcd evaluates it as true. */
  UNKNOWN_COMPARISON(Code.INVALID_ARGUMENT, "leasehold: unknown kind of comparison"),
  INVALID_SORT(Code.INVALID_ARGUMENT, "etcdserver: invalid sort option"),
  /** The limit of {@code leasehold.v1}, which etcd does not have. */
  TOO_MANY_LEASES(
      Code.INVALID_ARGUMENT, "leasehold: a message may hold 4096 lease IDs at the most"),
  COMPACTED(Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision has been compacted"),
  FUTURE_REVISION(Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision is a future revision"),
  NO_SPACE(Code.RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded"),
  CORRUPT(Code.DATA_LOSS, "etcdserver: corrupt cluster"),
  NOT_LEADER(Code.FAILED_PRECONDITION, "etcdserver: not leader"),
  LEADER_CHANGED(
      Code.FAILED_PRECONDITION,
      "leasehold: the leader has changed since; look again before you move the leadership"),
  BAD_LEADER_TRANSFEREE(Code.FAILED_PRECONDITION, "etcdserver: bad leader transferee"),
  REQUEST_TOO_LARGE(Code.INVALID_ARGUMENT, "etcdserver: request is too large"),
  /** etcd has no gRPC code for this one; its clients know the text. */
  TOO_MANY_REQUESTS(Code.UNKNOWN, "etcdserver: too many requests"),
  TOO_MANY_SCANS(
      Code.RESOURCE_EXHAUSTED,
      "leasehold: too many listings are running on this member; try again shortly, or use another member"),
  NO_LEADER(Code.UNAVAILABLE, "etcdserver: no leader"),
  TIMED_OUT(Code.UNAVAILABLE, "etcdserver: request timed out"),
  UNKNOWN_OUTCOME(
      Code.UNAVAILABLE, "etcdserver: request timed out, possibly due to previous leader failure"),
  LEADER_TRANSFER_TIMED_OUT(
      Code.UNAVAILABLE, "etcdserver: request timed out, leader transfer took too long"),
  AUTH_FAILED(
      Code.INVALID_ARGUMENT, "etcdserver: authentication failed, invalid user ID or password"),
  TOO_MANY_WRONG_PASSWORDS(
      Code.RESOURCE_EXHAUSTED,
      "leasehold: too many wrong passwords came from this address; try again in a minute"),
  PASSWORD_TOO_LONG(Code.INVALID_ARGUMENT, "leasehold: a password may have at most 72 bytes"),
  HASHED_PASSWORD(
      Code.INVALID_ARGUMENT, "leasehold: hashedPassword is not supported; send the password"),
  PERMISSION_DENIED(Code.PERMISSION_DENIED, "etcdserver: permission denied"),
  /** Ends streams opened before login was required; clients log in and reopen them. */
  LOG_IN_NOW(Code.UNAVAILABLE, "leasehold: rights are checked from now on, connect again"),
  INVALID_TOKEN(Code.UNAUTHENTICATED, "etcdserver: invalid auth token"),
  INVALID_AUTH_MANAGEMENT(Code.INVALID_ARGUMENT, "etcdserver: invalid auth management"),
  NO_TOKENS_HERE(
      Code.FAILED_PRECONDITION,
      "leasehold: this member only verifies tokens, it does not issue them"),
  UNKNOWN_LIMIT(Code.INVALID_ARGUMENT, "leasehold: unknown kind of limit, or a negative number"),
  AUTH_NOT_ENABLED(Code.FAILED_PRECONDITION, "etcdserver: authentication is not enabled"),
  NO_ROOT_USER(Code.FAILED_PRECONDITION, "etcdserver: root user does not exist"),
  NO_ROOT_ROLE(Code.FAILED_PRECONDITION, "etcdserver: root user does not have root role"),
  EMPTY_USER_NAME(Code.INVALID_ARGUMENT, "etcdserver: user name is empty"),
  USER_NOT_FOUND(Code.FAILED_PRECONDITION, "etcdserver: user name not found"),
  USER_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: user name already exists"),
  EMPTY_ROLE_NAME(Code.INVALID_ARGUMENT, "etcdserver: role name is empty"),
  ROLE_NOT_FOUND(Code.FAILED_PRECONDITION, "etcdserver: role name not found"),
  ROLE_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: role name already exists"),
  ROLE_NOT_GRANTED(Code.FAILED_PRECONDITION, "etcdserver: role is not granted to the user"),
  PERMISSION_NOT_GIVEN(Code.INVALID_ARGUMENT, "etcdserver: permission not given"),
  PERMISSION_NOT_GRANTED(
      Code.FAILED_PRECONDITION, "etcdserver: permission is not granted to the role"),
  LEASE_LIMIT(
      Code.RESOURCE_EXHAUSTED,
      "leasehold: the user has as many leases as the limit user-leases allows"),
  WATCHER_LIMIT(
      Code.RESOURCE_EXHAUSTED,
      "leasehold: the user has as many watchers as the limit user-watchers allows"),
  REQUEST_LIMIT(
      Code.RESOURCE_EXHAUSTED,
      "leasehold: the user sends more requests a second than the limit user-requests allows"),
  KEY_LIMIT(
      Code.RESOURCE_EXHAUSTED,
      "leasehold: there are as many keys with the prefix as the limit prefix-keys allows"),
  LEASE_IN_USE(
      Code.FAILED_PRECONDITION,
      "leasehold: the lease came with another lock, or the lock's key has another lease"),
  NO_LEASE_MEMORY(
      Code.RESOURCE_EXHAUSTED,
      "leasehold: the cluster has reached its memory limit for leases; look for a client that leaks them, or raise the heap size (-Xmx)"),
  NO_LOCK_MEMORY(
      Code.RESOURCE_EXHAUSTED,
      "leasehold: this member has reached its memory limit for held locks and waiters; look for a client that leaks them, or raise the heap size (-Xmx)"),
  NO_WATCHER_MEMORY(
      Code.RESOURCE_EXHAUSTED,
      "leasehold: this member has reached its memory limit for watchers; look for a client that leaks them, or raise the heap size (-Xmx)"),
  BAD_LOCK_REQUEST(Code.INVALID_ARGUMENT, "leasehold: invalid lock request"),
  NO_LOCK_STREAM(
      Code.FAILED_PRECONDITION,
      "leasehold: this member has no such Follow stream, and finds none on other members; open it first"),
  HAND_OVER_REFUSED(Code.FAILED_PRECONDITION, "leasehold: no hand-over"),
  BAD_MEMBER_URLS(Code.INVALID_ARGUMENT, "etcdserver: given member URLs are invalid"),
  MEMBER_NOT_FOUND(Code.NOT_FOUND, "etcdserver: member not found"),
  MEMBER_NOT_LEARNER(Code.FAILED_PRECONDITION, "etcdserver: can only promote a learner member"),
  LEARNER_NOT_READY(
      Code.FAILED_PRECONDITION,
      "etcdserver: can only promote a learner member which is in sync with leader"),
  PEER_URL_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: Peer URLs already exists"),
  /** The error also names the missing members. */
  NOT_ENOUGH_MEMBERS(
      Code.FAILED_PRECONDITION,
      "etcdserver: re-configuration failed due to not enough started members"),
  ONE_PEER_URL(Code.INVALID_ARGUMENT, "leasehold: a member has one peer URL"),
  BAD_DOWNGRADE_FORMAT(Code.INVALID_ARGUMENT, "etcdserver: wrong downgrade target version format"),
  BAD_DOWNGRADE_TARGET(Code.INVALID_ARGUMENT, "etcdserver: invalid downgrade target version"),
  NO_DOWNGRADE(Code.FAILED_PRECONDITION, "etcdserver: no inflight downgrade job"),
  /** An internal failure, on which etcd would panic. */
  FAILED(Code.INTERNAL, "leasehold: the member failed to do this; its log says why"),
  /** Refuses a call without any effect; the Java client knows the text. */
  BEHIND(Code.UNAVAILABLE, "leasehold: this member is behind the cluster; use another member"),
  /** The same for a write: only after this text do etcd's Go clients repeat it elsewhere. */
  BEHIND_FOR_WRITES(Code.UNAVAILABLE, "there is no connection available"),
  /** Ends an open call. */
  FELL_BEHIND(
      Code.UNAVAILABLE, "leasehold: this member has fallen behind; connect to another member"),
  STOPPED(Code.UNAVAILABLE, "etcdserver: server stopped");

  private final Code code;
  private final String text;

  EtcdError(Code code, String text) {
    this.code = code;
    this.text = text;
  }

  public String text() {
    return text;
  }

  public Status status() {
    return code.toStatus().withDescription(text);
  }

  /** Returns the status with details appended to etcd's text. */
  public Status because(String detail) {
    return code.toStatus().withDescription(detail.isEmpty() ? text : text + ": " + detail);
  }

  /** Returns the client error for a refusal by the key space. */
  public static EtcdError of(KeyRefusal refusal) {
    return switch (refusal) {
      case LEASE_NOT_FOUND -> LEASE_NOT_FOUND;
      case KEY_NOT_FOUND -> KEY_NOT_FOUND;
      case COMPACTED -> COMPACTED;
      case FUTURE_REVISION -> FUTURE_REVISION;
      case TOO_LARGE -> REQUEST_TOO_LARGE;
      case TOO_MUCH_AT_ONCE -> TOO_MANY_REQUESTS;
      case NO_SPACE -> NO_SPACE;
      case NO_LEASE_MEMORY -> NO_LEASE_MEMORY;
      case CORRUPT -> CORRUPT;
      case NO_USER -> EMPTY_USER_NAME;
      case NO_RIGHT -> PERMISSION_DENIED;
      case LEASE_LIMIT -> LEASE_LIMIT;
      case LEASE_IN_USE -> LEASE_IN_USE;
      case KEY_LIMIT -> KEY_LIMIT;
    };
  }

  /** Returns why a command changed nothing, or null when it took effect. */
  public static @Nullable EtcdError refusal(Outcome outcome) {
    if (outcome instanceof Outcome.KeysRefused refused) {
      return of(refused.why());
    } else if (outcome instanceof Outcome.LeaseExists) {
      return LEASE_EXISTS;
    } else if (outcome instanceof Outcome.Revoked revoked && revoked.count() == 0) {
      return LEASE_NOT_FOUND;
    }
    return null;
  }

  /** Returns the client error when no leader answered. */
  public static EtcdError of(RequestFailure failure) {
    return switch (failure) {
      case NO_LEADER -> NO_LEADER;
      case TIMED_OUT -> TIMED_OUT;
      case UNKNOWN_OUTCOME -> UNKNOWN_OUTCOME;
      case OVERLOADED -> TOO_MANY_REQUESTS;
      case STOPPING -> STOPPED;
    };
  }
}
