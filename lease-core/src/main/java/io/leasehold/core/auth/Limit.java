package io.leasehold.core.auth;

import io.leasehold.core.key.ByteArray;
import java.util.Comparator;

/**
 * Defines a quota on one user's leases, watchers or request rate, or on the keys under one prefix.
 *
 * @param subject a user's name, or empty for each user without a limit of that kind; or a prefix
 * @param most the greatest number allowed
 */
public record Limit(Kind kind, ByteArray subject, long most) {

  /** The order in which limits are listed. */
  static final Comparator<Limit> ORDER =
      Comparator.comparing(Limit::kind).thenComparing(Limit::subject);

  /** The resource that is limited. */
  public enum Kind {
    /** Leases that the user owns. */
    USER_LEASES,
    /** Watchers that the user has at one member. */
    USER_WATCHERS,
    /** Requests per second from the user to one member, excluding renewals. */
    USER_REQUESTS,
    /** Keys with the prefix. */
    PREFIX_KEYS
  }

  public Limit {
    if (most < 0) {
      throw new IllegalArgumentException("a limit of " + most);
    }
  }
}
