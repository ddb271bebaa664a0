package io.leasehold.core.auth;

/** Lists the results of a change of users, roles or limits. Only {@link #DONE} changed anything. */
public enum AuthResult {
  DONE,
  /** The requested state was already in effect. */
  UNCHANGED,
  /** Permission checks cannot be enabled until the root user exists. */
  NO_ROOT_USER,
  /** Permission checks cannot be enabled until the root user has the root role. */
  NO_ROOT_ROLE,
  NO_USER_NAME,
  NO_ROLE_NAME,
  USER_EXISTS,
  USER_NOT_FOUND,
  ROLE_EXISTS,
  ROLE_NOT_FOUND,
  /** The user does not have the role to be revoked. */
  ROLE_NOT_GRANTED,
  /** The role does not have the permission to be revoked. */
  PERMISSION_NOT_GRANTED,
  /** The change would lock out the administrator, or grant a permission that covers no key. */
  INVALID
}
