package io.leasehold.client.internal.grpc;

import io.grpc.Status;
import java.util.Map;

/**
 * Describes why a request has failed for good.
 *
 * @param address the member that was asked last
 * @param problems each member's last failure, by address
 */
public record CallFailure(Kind kind, String method, String address, Map<String, Status> problems) {
  /** Lists how a request fails. */
  public enum Kind {
    REFUSED,
    /** It may have taken effect, and was not repeated. */
    IN_DOUBT,
    TIMED_OUT,
    TIMED_OUT_IN_DOUBT
  }

  /** Returns the failure of the member that was asked last. */
  public Status status() {
    return problems.getOrDefault(address, Status.DEADLINE_EXCEEDED);
  }
}
