package io.leasehold.backup;

import java.util.List;

/**
 * Defines the names of the bbolt buckets in a backup file: etcd's, and one for Leasehold's own
 * records.
 */
final class Buckets {
  /** Changes of keys by revision. */
  static final String KEY = "key";

  static final String LEASE = "lease";
  static final String META = "meta";

  /** Holds Leasehold's state records and the backup's description. */
  static final String RECORDS = "leasehold";

  /** Users, roles, and whether rights are checked. */
  static final String AUTH = "auth";

  static final String ROLES = "authRoles";
  static final String USERS = "authUsers";

  /** The buckets that the description's checksum covers, in file order. */
  static final List<String> CHECKED = List.of(AUTH, ROLES, USERS, KEY, LEASE);

  /** Other buckets that etcd expects. etcd starts with its own members. */
  static final List<String> EMPTY = List.of("alarm", "cluster", "members", "members_removed");

  /**
   * Key of the description in Leasehold's bucket. Record keys differ: they start with their kind,
   * which is above 0.
   */
  static final byte[] DESCRIPTION_KEY = {0};

  private Buckets() {}
}
