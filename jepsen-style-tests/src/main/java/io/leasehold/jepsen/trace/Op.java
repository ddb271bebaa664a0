package io.leasehold.jepsen.trace;

import io.soabase.recordbuilder.core.RecordBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Records one completed client operation of a fault run: its request, timing and outcome.
 *
 * @param process the client; one whose operation ended as {@link Result#INFO} never uses its number
 *     again
 * @param node the member that was asked
 * @param answer present exactly if the result is {@link Result#OK}
 * @param revision of the response header, 0 without one
 * @param term the header's Raft term, 0 without one
 * @param error the status and text of a rejection or failure, else empty
 */
@RecordBuilder
public record Op(
    long process,
    String node,
    Request request,
    Result result,
    @Nullable Answer answer,
    long revision,
    long term,
    long invokedNanos,
    long returnedNanos,
    String error)
    implements Entry, OpBuilder.With {
  private static final String LEASE_NOT_FOUND = "requested lease not found";

  public Op {
    if (returnedNanos < invokedNanos) {
      throw new IllegalArgumentException(
          "returned at " + returnedNanos + ", before it was invoked at " + invokedNanos);
    }
    if ((result == Result.OK) != (answer != null)) {
      throw new IllegalArgumentException("an answer comes with OK and only then: " + request);
    }
  }

  /** An operation that was answered. */
  public static Op ok(
      long process,
      String node,
      Request request,
      Answer answer,
      long revision,
      long term,
      long invokedNanos,
      long returnedNanos) {
    return new Op(
        process, node, request, Result.OK, answer, revision, term, invokedNanos, returnedNanos, "");
  }

  /** An operation that was refused, or whose outcome is unknown. */
  public static Op unanswered(
      long process,
      String node,
      Request request,
      Result result,
      String error,
      long invokedNanos,
      long returnedNanos) {
    return new Op(process, node, request, result, null, 0, 0, invokedNanos, returnedNanos, error);
  }

  public boolean isOk() {
    return result == Result.OK;
  }

  /** Whether it was or may have been executed. */
  public boolean mayHaveHappened() {
    return result != Result.FAIL;
  }

  /** Whether the cluster rejected it because the lease was not found. */
  public boolean isLeaseNotFound() {
    return result == Result.FAIL && error.contains(LEASE_NOT_FOUND);
  }

  /** The answer, if it is of this kind. */
  public <A extends Answer> @Nullable A answered(Class<A> kind) {
    return kind.isInstance(answer) ? kind.cast(answer) : null;
  }

  /** Classifies an operation's outcome as the client knows it. */
  public enum Result {
    /** It was executed, and the response was received. */
    OK,
    /** It was certainly not executed. */
    FAIL,
    /** Unknown: it may have been executed, may never be, or may be later. */
    INFO
  }
}
