package io.leasehold.client.internal.grpc;

import io.grpc.Status;
import io.leasehold.api.incarnation.IncarnationHeaders;
import io.leasehold.client.CompactedException;
import io.leasehold.client.LeaseNotFoundException;
import io.leasehold.client.LeaseholdException;
import io.leasehold.client.OutcomeUnknownException;
import io.leasehold.client.RefusedException;
import io.leasehold.client.UnavailableException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Classifies a failed gRPC call as retryable, definitely rejected or of unknown outcome, and
 * creates the matching client exception.
 *
 * <p>A status code alone proves nothing: connections, proxies and gRPC itself return most codes,
 * even after a request took effect. Only a member's own error message proves a rejection.
 */
public final class Failures {
  public static final String UNKNOWN_HOST = "the name has no address";

  private static final String LEASE_NOT_FOUND = "etcdserver: requested lease not found";
  private static final String LEASE_EXISTS = "etcdserver: lease already exists";
  private static final String COMPACTED = "etcdserver: mvcc: required revision has been compacted";

  private static final String OVERLOADED = "etcdserver: too many requests";

  /** The refusals of a member that is overloaded, or behind the cluster. */
  private static final Set<String> NOT_NOW =
      Set.of(
          OVERLOADED,
          "leasehold: this member is behind the cluster; use another member",
          "there is no connection available");

  /** Marks a request that was rejected only for its token, which has since been discarded. */
  private static final String LOGGED_OUT = "the member does not take the user's token any more";

  private static final String LOGIN_POSTPONED = "cannot log in again yet: ";

  /** What refusals of members begin with. */
  private static final List<String> OWN_WORDS =
      List.of(
          "etcdserver: ",
          "leasehold: ",
          // Sent by gRPC servers for a request that they did not read completely.
          "grpc: received message larger than max",
          "gRPC message exceeds maximum size");

  /** Members also use these codes for requests that may still take effect. */
  private static final Set<Status.Code> TRANSIENT =
      Set.of(
          Status.Code.UNAVAILABLE,
          Status.Code.DEADLINE_EXCEEDED,
          Status.Code.CANCELLED,
          Status.Code.ABORTED,
          Status.Code.INTERNAL);

  /** How gRPC begins to describe the failures of a proxy, some of them with the code UNKNOWN. */
  private static final List<String> PROXY_FAILURES =
      List.of("HTTP status code 50", "HTTP status code 408", "missing GRPC status in response");

  /** Bounds the cause chain, in case it has a cycle. */
  private static final int CAUSES_MAX = 16;

  private Failures() {}

  /** Returns whether another attempt may do better. */
  static boolean isTransient(Status status) {
    return TRANSIENT.contains(status.getCode())
        || isTurnedAway(status)
        || PROXY_FAILURES.stream().anyMatch(String.valueOf(status.getDescription())::startsWith)
        // A connection closed because of its traffic fails all its requests.
        || (status.getCode() == Status.Code.RESOURCE_EXHAUSTED && !isInOwnWords(status));
  }

  /**
   * Returns whether the member rejected the request without effect: it lacks capacity, is behind,
   * has another incarnation, or needs a valid token.
   */
  static boolean isTurnedAway(Status status) {
    // The code differs from server to server.
    return NOT_NOW.contains(String.valueOf(status.getDescription()))
        || isLoggedOut(status)
        || IncarnationHeaders.isRefusal(status);
  }

  /** Returns the status of a request whose token was rejected; a retry gets a new token. */
  static Status loggedOut() {
    return Status.UNAVAILABLE.withDescription(LOGGED_OUT);
  }

  /** Returns the status of a request that was not sent, because the password is being rotated. */
  static Status loginPostponed(String why) {
    return Status.UNAVAILABLE.withDescription(LOGIN_POSTPONED + why);
  }

  static boolean isLoginFailure(Status status) {
    return status.getCode() == Status.Code.UNAUTHENTICATED
        || String.valueOf(status.getDescription()).startsWith(LOGIN_POSTPONED);
  }

  /** Returns whether a member rejected the request permanently and definitely without effect. */
  static boolean isRefusal(Status status) {
    // An unimplemented call cannot have taken effect.
    return !isTransient(status)
        && (isInOwnWords(status) || status.getCode() == Status.Code.UNIMPLEMENTED);
  }

  public static boolean isInOwnWords(Status status) {
    String description = status.getDescription();
    return description != null && OWN_WORDS.stream().anyMatch(description::startsWith);
  }

  static RefusedException refusal(Status status) {
    String text = text(status);
    if (isLeaseNotFound(status)) {
      return new LeaseNotFoundException(text, cause(status));
    }
    if (text.equals(COMPACTED)) {
      return new CompactedException(text, cause(status));
    }
    return new RefusedException(status.getCode().name(), text, cause(status));
  }

  static boolean isOverRequestLimit(Status status) {
    return String.valueOf(status.getDescription()).endsWith("the limit user-requests allows");
  }

  public static boolean isLoggedOut(Status status) {
    return LOGGED_OUT.equals(status.getDescription());
  }

  static boolean isOverloaded(Status status) {
    return OVERLOADED.equals(status.getDescription());
  }

  static boolean isLeaseNotFound(Status status) {
    return LEASE_NOT_FOUND.equals(status.getDescription());
  }

  static boolean isLeaseIdTaken(Status status) {
    return LEASE_EXISTS.equals(status.getDescription());
  }

  /** Returns the failure of a read-only request to one member. */
  static LeaseholdException unanswered(Status status) {
    return isTransient(status)
        ? new UnavailableException(text(status), cause(status))
        : refusal(status);
  }

  /** Returns the client's exception for a failed request. */
  static LeaseholdException exception(CallFailure failure) {
    Status last = failure.status();
    return switch (failure.kind()) {
      case REFUSED -> refusal(last);
      case IN_DOUBT ->
          new OutcomeUnknownException(
              failure.method()
                  + " at "
                  + failure.address()
                  + " may have taken effect: "
                  + text(last),
              cause(last));
      case TIMED_OUT -> new UnavailableException(outOfTime(failure), cause(last));
      case TIMED_OUT_IN_DOUBT -> new OutcomeUnknownException(outOfTime(failure), cause(last));
    };
  }

  static String outOfTime(CallFailure failure) {
    return failure.problems().entrySet().stream()
        .map(problem -> problem.getKey() + ": " + text(problem.getValue()))
        .collect(
            Collectors.joining(
                "; ", failure.method() + " was not answered in time by any member: ", ""));
  }

  /** Returns whether a stream has ended by an accident that another stream may not meet. */
  static boolean isBroken(Status status) {
    return status.isOk() || status.getCode() == Status.Code.UNKNOWN || isTransient(status);
  }

  /** Returns the later failure, unless it is a timeout, which must not hide a cause. */
  static Status lastCause(Status earlier, Status later) {
    return later.getCode() == Status.Code.DEADLINE_EXCEEDED ? earlier : later;
  }

  /** Returns what a status says, in one line. */
  public static String text(Status status) {
    String description = status.getDescription();
    Throwable root = status.getCause();
    // gRPC reports only "io exception" and omits the cause.
    if (root != null && status.getCode() == Status.Code.UNAVAILABLE) {
      for (int i = 0; i < CAUSES_MAX && root.getCause() != null; i++) {
        root = root.getCause();
      }
      description = message(root);
    }
    return description == null
        ? status.getCode().name()
        : description.lines().findFirst().orElse(description);
  }

  private static String message(Throwable root) {
    if (root instanceof UnknownHostException) {
      // It says nothing but the name.
      return UNKNOWN_HOST;
    }
    return root.getMessage() == null ? root.toString() : root.getMessage();
  }

  /** Hides gRPC's own exception, because shading renames its class. */
  private static @Nullable Throwable cause(Status status) {
    return status.getCause();
  }
}
