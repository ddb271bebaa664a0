package io.leasehold.client.internal.sql;

import io.leasehold.client.TransactionWork;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Wraps the connection that fenced work receives, and refuses the calls that would end its
 * transaction or come after the work.
 */
final class WorkConnection implements InvocationHandler {
  private final Connection connection;

  private volatile @Nullable IllegalStateException refusal;

  /** Weak, since long work may create and close any number of statements. */
  private final Set<Statement> statements = Collections.newSetFromMap(new WeakHashMap<>());

  private volatile boolean hasEnded;

  private WorkConnection(Connection connection) {
    this.connection = connection;
  }

  /** Runs the work, and throws a refusal even if the work has caught it. */
  static <R> R run(Connection connection, TransactionWork<Connection, R, ?> work) throws Exception {
    WorkConnection handler = new WorkConnection(connection);
    Object proxy =
        Proxy.newProxyInstance(
            WorkConnection.class.getClassLoader(), new Class<?>[] {Connection.class}, handler);
    R result;
    try {
      result = work.run((Connection) proxy);
    } finally {
      handler.end();
    }
    IllegalStateException caught = handler.refusal;
    if (caught != null) {
      throw caught;
    }
    return result;
  }

  /**
   * Closes the work's statements, which another thread could otherwise run after the transaction.
   */
  private void end() {
    List<Statement> open;
    synchronized (this) {
      hasEnded = true;
      open = List.copyOf(statements);
    }
    for (Statement statement : open) {
      try {
        statement.close();
      } catch (SQLException e) {
        LoggerFactory.getLogger(WorkConnection.class).debug("cannot close a statement", e);
      }
    }
  }

  private synchronized void track(Statement statement) throws SQLException {
    requireRunning();
    statements.add(statement);
  }

  private void requireRunning() throws SQLException {
    if (hasEnded) {
      throw new SQLException(
          "the fenced transaction has ended; wait for all threads of the work before it returns or throws",
          "08003");
    }
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // A proxy equals only itself.
  public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
      throws Throwable {
    String name = method.getName();
    Object first = arguments == null ? null : arguments[0];
    if (name.equals("close")) {
      // The connection must not return to its pool with the fence's settings.
      return null;
    }
    if (name.equals("equals")) {
      return proxy == first;
    }
    if (name.equals("isClosed") && hasEnded) {
      return true;
    }
    if (method.getDeclaringClass() != Object.class) {
      requireRunning();
    }
    if (endsTransaction(name, first)) {
      IllegalStateException refused =
          new IllegalStateException(
              name
                  + "() inside the work would end the fenced transaction: return to commit, or throw to roll back");
      refusal = refused;
      throw refused;
    }
    try {
      Object result = method.invoke(connection, arguments);
      if (result instanceof Statement statement) {
        track(statement);
      }
      return result;
    } catch (InvocationTargetException e) {
      throw e.getTargetException();
    }
  }

  private static boolean endsTransaction(String method, @Nullable Object argument) {
    return switch (method) {
      case "commit", "rollback" -> argument == null;
      case "setAutoCommit" -> Boolean.TRUE.equals(argument);
      default -> false;
    };
  }
}
