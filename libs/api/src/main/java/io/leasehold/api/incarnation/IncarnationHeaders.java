package io.leasehold.api.incarnation;

import io.grpc.Metadata;
import io.grpc.Status;
import java.util.Optional;

/**
 * Defines the gRPC metadata by which a client and a member compare their incarnations. A request
 * without it is served as etcd serves it.
 */
public final class IncarnationHeaders {
  /**
   * In a request: the expected incarnation, {@link #ANY} or {@link #NONE}. In the response to such
   * a request: the member's incarnation.
   */
  public static final Metadata.Key<String> INCARNATION = key("leasehold-history");

  /**
   * In a refusal: the incarnation IDs from which the member's was restored, separated by commas.
   */
  static final Metadata.Key<String> PREDECESSORS = key("leasehold-predecessors");

  /** In a refusal: whether the member knows a leader. */
  static final Metadata.Key<String> HAS_LEADER = key("leasehold-has-leader");

  /** Accepts every incarnation. */
  public static final String ANY = "any";

  /** Accepts no incarnation. The refusal describes the member, and needs no login. */
  public static final String NONE = "none";

  /** Clients recognise the refusal by this text. */
  private static final String REFUSAL = "leasehold: not the expected history: ";

  private IncarnationHeaders() {}

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  /** Returns the headers of a request that expects something. */
  public static Metadata expecting(String expected) {
    Metadata headers = new Metadata();
    headers.put(INCARNATION, expected);
    return headers;
  }

  /** Returns the incarnation that a response's headers or trailers name. */
  static Optional<ClusterIncarnation> incarnation(Metadata metadata) {
    return Optional.ofNullable(metadata.get(INCARNATION)).flatMap(ClusterIncarnation::parse);
  }

  /**
   * Returns the status of a request that had no effect, because the member has another incarnation.
   */
  public static Status refusal(ClusterIncarnation ofMember) {
    return Status.UNAVAILABLE.withDescription(REFUSAL + "this member belongs to " + ofMember);
  }

  /** Returns whether a status is a {@link #refusal}. */
  public static boolean isRefusal(Status status) {
    String description = status.getDescription();
    return description != null && description.startsWith(REFUSAL);
  }
}
