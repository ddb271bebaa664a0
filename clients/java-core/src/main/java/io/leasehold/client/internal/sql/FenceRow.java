package io.leasehold.client.internal.sql;

/**
 * Holds a lock's row of {@code leasehold_fence}.
 *
 * @param uses the number of fenced transactions, which tells how far a replica has come
 */
record FenceRow(long token, long uses) {
  /** Returns the query for a lock's row, given its name as a {@link Dialect#literal}. */
  static String query(String name) {
    return "SELECT CONCAT(token, ' ', uses) FROM leasehold_fence WHERE name = " + name;
  }

  /** Reads the result of that query, which is empty without a row. */
  static FenceRow parse(String text) {
    String[] values = (text.isEmpty() ? "0 0" : text).split(" ", -1);
    return new FenceRow(Long.parseLong(values[0]), Long.parseLong(values[1]));
  }
}
