package io.leasehold.liquibase;

import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import liquibase.database.Database;

/** Derives the name of a database's lock in the cluster. Stateless. */
final class LockName {
  private static final Pattern PARAMETERS = Pattern.compile("[?;].*");

  private LockName() {}

  /**
   * Returns the name that was set, or the database's address, without user and parameters. Services
   * that reach one database by two addresses exclude each other by the row alone.
   */
  static String of(Database database) {
    String set = LeaseholdConfiguration.LOCK_NAME.getCurrentValue();
    if (set != null && !set.isBlank()) {
      return set;
    }
    String url = String.valueOf(database.getConnection().getURL());
    String address = PARAMETERS.matcher(url).replaceFirst("");
    return Stream.of(
            "liquibase",
            address.substring(address.lastIndexOf('@') + 1),
            database.getLiquibaseCatalogName(),
            database.getLiquibaseSchemaName())
        .filter(Objects::nonNull)
        .collect(Collectors.joining("/"));
  }
}
