package io.leasehold.core.auth;

/** Lists the reasons for which a request is denied. */
public enum Denial {
  /** It names no user. */
  NO_USER,
  /** The user lacks a permission, or does not exist. */
  NO_RIGHT
}
