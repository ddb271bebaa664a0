package io.leasehold.core.auth;

/** Lists the reasons for which a permission check denies a request. */
public enum DenialReason {
  /** The request names no user. */
  NO_USER,
  /** The user lacks a permission, or does not exist. */
  NO_RIGHT
}
