package io.leasehold.core.auth;

import java.util.List;

/**
 * Describes an auth role: a named list of key permissions that can be granted to users.
 *
 * @param permissions in key order; those of {@link #ROOT} are ignored, since it has all permissions
 */
public record Role(String name, List<Permission> permissions) {
  /** The role that may do everything. */
  public static final String ROOT = "root";

  public Role {
    permissions = List.copyOf(permissions);
  }
}
