package io.leasehold.liquibase;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import liquibase.database.Database;
import org.jspecify.annotations.Nullable;

/** Tracks the locks held by this process's migrations. Any thread. */
final class HeldLocks {
  /**
   * Static, since Liquibase may create another lock service between acquiring and releasing a lock.
   */
  private static final Map<Database, MigrationLock> LOCKS =
      Collections.synchronizedMap(new IdentityHashMap<>());

  private HeldLocks() {}

  static @Nullable MigrationLock get(Database database) {
    return LOCKS.get(database);
  }

  static void put(Database database, MigrationLock lock) {
    LOCKS.put(database, lock);
  }

  static @Nullable MigrationLock remove(Database database) {
    return LOCKS.remove(database);
  }
}
