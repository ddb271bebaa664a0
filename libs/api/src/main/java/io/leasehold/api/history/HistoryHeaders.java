package io.leasehold.api.history;

import io.grpc.Metadata;
import io.grpc.Status;
import java.util.Optional;

/**
 * Defines the gRPC metadata by which a client and a member compare their histories. A request
 * without it is served as etcd serves it.
 */
public final class HistoryHeaders {
  /**
   * In a request: the expected history, {@link #ANY} or {@link #NONE}. In the response to such a
   * request: the member's history.
   */
  public static final Metadata.Key<String> HISTORY = key("leasehold-history");

  /** In a refusal: the history IDs from which the member's was restored, separated by commas. */
  static final Metadata.Key<String> PREDECESSORS = key("leasehold-predecessors");

  /** In a refusal: whether the member knows a leader. */
  static final Metadata.Key<String> HAS_LEADER = key("leasehold-has-leader");

  /** Accepts every history. */
  public static final String ANY = "any";

  /** Accepts no history. The refusal describes the member, and needs no login. */
  public static final String NONE = "none";

  private static final String REFUSAL = "leasehold: not the expected history: ";

  private HistoryHeaders() {}

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  /** Returns the headers of a request that expects something. */
  public static Metadata expecting(String expected) {
    Metadata headers = new Metadata();
    headers.put(HISTORY, expected);
    return headers;
  }

  /** Returns the history that a response's headers or trailers name. */
  static Optional<ClusterHistory> history(Metadata metadata) {
    return Optional.ofNullable(metadata.get(HISTORY)).flatMap(ClusterHistory::parse);
  }

  /** Returns the status of a request that had no effect, because the member has another history. */
  public static Status refusal(ClusterHistory ofMember) {
    return Status.UNAVAILABLE.withDescription(REFUSAL + "this member belongs to " + ofMember);
  }

  /** Returns whether a status is a {@link #refusal}. */
  public static boolean isRefusal(Status status) {
    String description = status.getDescription();
    return description != null && description.startsWith(REFUSAL);
  }
}
