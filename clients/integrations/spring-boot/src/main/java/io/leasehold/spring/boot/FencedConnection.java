package io.leasehold.spring.boot;

import io.leasehold.client.Hold;
import io.leasehold.spring.boot.internal.orm.OrmSession;
import java.sql.Connection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Keeps Spring's statements inside the transaction of {@link Hold#transaction}. {@code
 * JdbcTemplate} and its like join it, and a Spring transaction on the same database is refused.
 */
final class FencedConnection {
  private static final ThreadLocal<@Nullable DataSource> SOURCE = new ThreadLocal<>();

  private FencedConnection() {}

  static <T> T run(DataSource source, Connection connection, Callable<T> work) throws Exception {
    ConnectionHolder holder = new ConnectionHolder(connection);
    Map<DataSource, @Nullable Object> replaced = new HashMap<>();
    for (DataSource key : withTargets(source).collect(Collectors.toSet())) {
      replaced.put(key, TransactionSynchronizationManager.unbindResourceIfPossible(key));
      TransactionSynchronizationManager.bindResource(key, holder);
    }
    SOURCE.set(source);
    try {
      return work.call();
    } finally {
      SOURCE.remove();
      replaced.forEach(FencedConnection::restore);
    }
  }

  private static void restore(DataSource key, @Nullable Object resource) {
    TransactionSynchronizationManager.unbindResourceIfPossible(key);
    if (resource != null) {
      TransactionSynchronizationManager.bindResource(key, resource);
    }
  }

  private static Stream<DataSource> withTargets(@Nullable DataSource source) {
    return source instanceof DelegatingDataSource wrapper
        ? Stream.concat(Stream.of(source), withTargets(wrapper.getTargetDataSource()))
        : Stream.ofNullable(source);
  }

  private static Stream<DataSource> reachableFrom(@Nullable DataSource source) {
    return withTargets(source)
        .flatMap(
            target ->
                target instanceof AbstractRoutingDataSource router
                    ? Stream.concat(
                        Stream.of(target),
                        Stream.concat(
                                router.getResolvedDataSources().values().stream(),
                                Stream.ofNullable(router.getResolvedDefaultDataSource()))
                            .flatMap(FencedConnection::reachableFrom))
                    : Stream.of(target));
  }

  /** Refuses a transaction that would commit on its own, outside the fence. */
  static void requireOtherDatabase(AbstractPlatformTransactionManager manager) {
    DataSource fenced = SOURCE.get();
    if (fenced != null
        && manager instanceof ResourceTransactionManager resources
        && !Collections.disjoint(
            reachableFrom(fenced).toList(), reachableFrom(sourceOf(resources)).toList())) {
      throw new IllegalStateException(
          "a Spring transaction, such as a repository's, cannot begin inside hold.transaction on the same"
              + " DataSource: it would commit on its own. Use FencedTransactions instead of hold.transaction");
    }
  }

  private static @Nullable DataSource sourceOf(ResourceTransactionManager manager) {
    Object factory = manager.getResourceFactory();
    if (factory instanceof DataSource source) {
      return source;
    }
    return OrmSession.HAS_JPA && factory instanceof EntityManagerFactoryInfo jpa
        ? jpa.getDataSource()
        : null;
  }
}
