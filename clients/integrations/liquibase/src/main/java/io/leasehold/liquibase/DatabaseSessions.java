package io.leasehold.liquibase;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Identifies a connection's database session, and checks whether another session has ended.
 *
 * <p>A session name is {@code ID-START@SCOPE}. The start time distinguishes sessions with the same
 * ID, if the database reports it. A session is visible only from the same scope.
 */
enum DatabaseSessions {
  /** Shows all sessions to all users, but start times only for the user's own. */
  POSTGRESQL(
      "postgresql",
      "SELECT pid || '-' || extract(epoch FROM backend_start) || '@' FROM pg_stat_activity"
          + " WHERE pid = pg_backend_pid()",
      "SELECT pid || '-' || coalesce(extract(epoch FROM backend_start)::text, '')"
          + " FROM pg_stat_activity"),

  /** Shows users only their own sessions, on the queried server. */
  MYSQL(
      "mysql",
      "SELECT CONCAT(CONNECTION_ID(), '-@', @@hostname, '/', CURRENT_USER())",
      "SELECT CONCAT(ID, '-') FROM information_schema.PROCESSLIST"),

  /** As MySQL. */
  MARIADB("mariadb", MYSQL.ownName, MYSQL.liveNames),

  /** Shows all sessions to administrators alone. */
  H2(
      "h2",
      "SELECT SESSION_ID || '-' || EXTRACT(EPOCH FROM SESSION_START) || '@'"
          + " FROM INFORMATION_SCHEMA.SESSIONS WHERE SESSION_ID = SESSION_ID()",
      "SELECT SESSION_ID || '-' || EXTRACT(EPOCH FROM SESSION_START)"
          + " FROM INFORMATION_SCHEMA.SESSIONS UNION ALL SELECT '*'"
          + " FROM INFORMATION_SCHEMA.USERS WHERE USER_NAME = CURRENT_USER AND NOT IS_ADMIN");

  /** Stands for sessions that are not shown. */
  private static final String HIDDEN = "*";

  private final String database;
  private final String ownName;
  private final String liveNames;

  DatabaseSessions(String database, String ownName, String liveNames) {
    this.database = database;
    this.ownName = ownName;
    this.liveNames = liveNames;
  }

  /** Returns the session queries for a database; empty if few or no users can see its sessions. */
  static Optional<DatabaseSessions> of(String shortName) {
    return Arrays.stream(values()).filter(known -> known.database.equals(shortName)).findFirst();
  }

  /** Returns the name of the connection's own session; empty if that is not shown. */
  String own(Connection connection) throws SQLException {
    return query(connection, ownName).stream().findFirst().orElse("");
  }

  /** Returns whether a session has certainly ended; false if that cannot be determined. */
  boolean hasEnded(Connection connection, String name) throws SQLException {
    int scope = name.indexOf('@');
    String own = own(connection);
    if (scope < 0 || !own.substring(own.indexOf('@') + 1).equals(name.substring(scope + 1))) {
      return false;
    }
    String session = name.substring(0, scope);
    String ofHiddenStart = session.substring(0, session.indexOf('-') + 1);
    Set<String> live = query(connection, liveNames);
    return !live.isEmpty()
        && !live.contains(HIDDEN)
        && !live.contains(session)
        && !live.contains(ofHiddenStart);
  }

  private static Set<String> query(Connection connection, String sql) throws SQLException {
    Set<String> names = new HashSet<>();
    try (PreparedStatement statement = connection.prepareStatement(sql);
        ResultSet rows = statement.executeQuery()) {
      while (rows.next()) {
        names.add(rows.getString(1));
      }
    }
    return names;
  }
}
