package io.leasehold.core.auth;

import java.util.List;

/**
 * Names a list of permissions that users can be given.
 *
 * @param permissions in order of keys; those of {@link #ROOT} are ignored, since it has all
 *     permissions
 */
public record Role(String name, List<Permission> permissions) {
  /** The role that may do everything. */
  public static final String ROOT = "root";

  public Role {
    permissions = List.copyOf(permissions);
  }
}
