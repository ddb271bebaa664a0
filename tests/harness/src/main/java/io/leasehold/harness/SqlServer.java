package io.leasehold.harness;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.sockets.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Runs a private database server on loopback, with the fence's table as the manual prints it. */
public final class SqlServer implements AutoCloseable {
  /** Lists the servers. Each has the user and the database "test". */
  public enum Kind {
    POSTGRESQL(
        "/usr/lib/postgresql",
        """
        PATH=$(ls -d /usr/lib/postgresql/*/bin | tail -n 1):$PATH
        [ -d data ] ||
          { initdb -N -D data -A trust -U test && echo 'CREATE DATABASE test' | postgres --single -F -D data postgres; } &&
          exec postgres -F -D data -p $0 -h 127.0.0.1 -k "$PWD"
        """),
    MARIADB(
        "/usr/sbin/mariadbd",
        """
        mkdir -p data/test
        exec /usr/sbin/mariadbd --no-defaults --datadir="$PWD/data" --socket="$PWD/socket" --port=$0 \\
          --bind-address=127.0.0.1 --skip-grant-tables --innodb-log-file-size=8M
        """),
    MYSQL(
        findMySql(),
        """
        printf 'CREATE DATABASE test;\\nCREATE USER test;\\nGRANT ALL ON *.* TO test;\\n' >init
        set -- "$1" --no-defaults --datadir="$PWD/data" --skip-log-bin --innodb-redo-log-capacity=8M \\
          --innodb-flush-method=nosync --innodb-flush-log-at-trx-commit=0 --innodb-doublewrite=OFF
        [ -d data ] || "$@" --initialize-insecure &&
          exec "$@" --init-file="$PWD/init" --socket="$PWD/socket" --port=$0 --bind-address=127.0.0.1 --mysqlx=OFF
        """);

    private final String installed;
    private final String script;

    Kind(String installed, String script) {
      this.installed = installed;
      this.script = script;
    }

    public boolean isInstalled() {
      return Files.exists(Path.of(installed));
    }
  }

  private final Kind kind;
  private final int port = FreePorts.run(1);
  private final Path home = Files.createTempDirectory("leasehold-sql");
  private ChildProcess process;

  private SqlServer(Kind kind) throws IOException {
    this.kind = kind;
    process = launch();
  }

  private ChildProcess launch() throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder("sh", "-c", kind.script, Integer.toString(port), kind.installed);
    // They refuse to run as root.
    if ("root".equals(System.getProperty("user.name"))) {
      HostPrograms.run("chown", "nobody", home.toString());
      builder.command().addAll(0, List.of("setpriv", "--reuid=nobody"));
    }
    ChildProcess started =
        ChildProcess.start(builder.directory(home.toFile()), Files.createTempFile(home, "log", ""));
    started.awaitOutput(
        kind == Kind.POSTGRESQL ? "ready to accept connections" : "ready for connections");
    return started;
  }

  /** Finds MySQL on the PATH, where Debian's {@code mysqld} is a link to MariaDB. */
  private static String findMySql() {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
        .filter(directory -> !Files.exists(Path.of(directory, "mariadbd")))
        .map(directory -> Path.of(directory, "mysqld").toAbsolutePath())
        .filter(Files::isExecutable)
        .map(Path::toString)
        .findFirst()
        .orElse("/usr/local/mysql/bin/mysqld");
  }

  /** Starts a server, or skips the test if it is not installed. */
  public static SqlServer start(Kind kind) throws IOException, SQLException {
    assumeTrue(kind.isInstalled(), kind + " is not installed");
    SqlServer server = new SqlServer(kind);
    List<String> manual =
        Files.readAllLines(Distribution.ROOT.resolve("docs/reference/fence-and-runs.md"));
    server.execute(
        manual.stream()
            .filter(line -> line.startsWith("CREATE TABLE"))
            .toList()
            .get(kind == Kind.POSTGRESQL ? 0 : 1));
    return server;
  }

  /** Shuts down, which ends all sessions, and starts again with the same data and port. */
  public void restart() throws IOException {
    process.signal(kind == Kind.POSTGRESQL ? "INT" : "TERM");
    process.awaitExit();
    process = launch();
  }

  /** Returns the URL, which JDBC takes after "jdbc:". */
  public String url() {
    return kind.name().toLowerCase(Locale.ROOT) + "://127.0.0.1:" + port + "/test?user=test";
  }

  public Connection connect() throws SQLException {
    return DriverManager.getConnection("jdbc:" + url());
  }

  /** Runs a statement in a transaction of its own; see {@link #execute(Connection, String)}. */
  public String execute(String sql) throws SQLException {
    try (Connection connection = connect()) {
      return execute(connection, sql);
    }
  }

  /** Returns the first value of a statement's result; "ok" if it has none. */
  public static String execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.execute(sql) ? statement.getResultSet() : null) {
      return rows != null && rows.next() ? rows.getString(1) : "ok";
    }
  }

  @Override
  public void close() {
    process.signal(kind == Kind.POSTGRESQL ? "QUIT" : "KILL");
    process.awaitExit();
    Directories.delete(home);
  }
}
