package io.leasehold.core.auth;

import io.leasehold.core.key.KeyBounds;

/** Describes a permission that a request requires: on a key range, a lease, a user or a role. */
public sealed interface RequiredPermission {

  /** Permission to read or write all keys of a range. */
  record Keys(Verb verb, KeyBounds range) implements RequiredPermission {}

  /**
   * Permission to renew a lease, or to attach keys to it: for its owner, and for users who may
   * write all its keys. Any user may do so with a lease that has neither owner nor keys.
   */
  record RenewLease(long leaseId) implements RequiredPermission {}

  /**
   * Permission to revoke a lease: for users who may write all its keys. If it has none, for its
   * owner, or for any user when there is no owner.
   */
  record RevokeLease(long leaseId) implements RequiredPermission {}

  /** Permission to list the keys of a lease: for users who may read all of them. */
  record ReadAttached(long leaseId) implements RequiredPermission {}

  /**
   * Permission to learn that a lease exists: for its owner, and without an owner for users who may
   * read all its keys.
   */
  record ViewLease(long leaseId) implements RequiredPermission {}

  /** Permission to read the record of a user: for that user, and for administrators. */
  record ReadUser(String name) implements RequiredPermission {}

  /** Permission to read the record of a role: for the users who have it, and for administrators. */
  record ReadRole(String name) implements RequiredPermission {}

  /** Permissions that concern no particular key, lease, user or role. */
  enum Level implements RequiredPermission {
    /** The caller must be a user. */
    USER,
    /** The caller must have the role {@link Role#ROOT}. */
    ADMIN
  }
}
