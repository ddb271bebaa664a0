package io.leasehold.client.internal.sql;

import io.leasehold.client.TransactionWork;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the connection that fenced work receives, and refuses the calls that would end its
 * transaction.
 */
final class WorkConnection implements InvocationHandler {
  private final Connection connection;

  private volatile @Nullable IllegalStateException refusal;

  private WorkConnection(Connection connection) {
    this.connection = connection;
  }

  /** Runs the work, and throws a refusal even if the work has caught it. */
  static <R> R run(Connection connection, TransactionWork<Connection, R, ?> work) throws Exception {
    WorkConnection handler = new WorkConnection(connection);
    Object proxy =
        Proxy.newProxyInstance(
            WorkConnection.class.getClassLoader(), new Class<?>[] {Connection.class}, handler);
    R result = work.run((Connection) proxy);
    IllegalStateException caught = handler.refusal;
    if (caught != null) {
      throw caught;
    }
    return result;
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
    if (endsTransaction(name, first)) {
      IllegalStateException refused =
          new IllegalStateException(
              name
                  + "() inside the work would end the fenced transaction: return to commit, or throw to roll back");
      refusal = refused;
      throw refused;
    }
    try {
      return method.invoke(connection, arguments);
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
