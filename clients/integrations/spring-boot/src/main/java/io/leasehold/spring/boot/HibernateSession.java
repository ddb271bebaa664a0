package io.leasehold.spring.boot;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.hibernate.ConnectionReleaseMode;
import org.hibernate.FlushMode;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.event.internal.EvictVisitor;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.RefreshContext;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.Type;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Refreshes the entities that a session of Hibernate 6 or 7 has cached before a fence, as with
 * open-in-view.
 *
 * <p>It uses Hibernate's SPI, since JPA cannot list the managed entities. The session's thread.
 */
final class HibernateSession implements OrmSession {
  private final EventSource session;

  private record Cached(Object entity, EntityEntry entry) {}

  private HibernateSession(EventSource session) {
    this.session = session;
  }

  static OrmSession of(AbstractPlatformTransactionManager manager) {
    if (manager instanceof ResourceTransactionManager resources
        && TransactionSynchronizationManager.getResource(resources.getResourceFactory())
            instanceof EntityManagerHolder holder
        && holder.getEntityManager().getDelegate() instanceof EventSource session) {
      return new HibernateSession(session);
    }
    return NONE;
  }

  @Override
  public void refreshEntities() {
    loadedEntities().forEach(HibernateSession::markEqualColumnsClean);
    if (session.isDirty()) {
      throw new IllegalStateException(
          "an entity was changed before the fence, so the change may rest on stale data; change it within the fenced transaction");
    }
    // Refreshing a deleted row would mark the transaction for rollback.
    List<Cached> existing = new ArrayList<>();
    List<Cached> deleted = new ArrayList<>();
    for (Cached cached : loadedEntities()) {
      EntityEntry entry = cached.entry();
      if (entry.getPersister().getDatabaseSnapshot(entry.getId(), session) == null) {
        deleted.add(cached);
      } else {
        // With a lower mode, a join in another entity's refresh would reject the old version.
        entry.setLockMode(LockMode.READ);
        existing.add(cached);
      }
    }
    existing.forEach(this::refresh);
    deleted.forEach(this::detach);
  }

  /**
   * Hibernate regards a converted attribute without {@code equals} as changed, unless its snapshot
   * is the same object. The refresh takes a new snapshot.
   */
  private static void markEqualColumnsClean(Cached cached) {
    Object[] snapshot = cached.entry().getLoadedState();
    if (snapshot == null) {
      // The entity is read-only.
      return;
    }
    EntityPersister persister = cached.entry().getPersister();
    Object[] values = persister.getValues(cached.entity());
    Type[] types = persister.getPropertyTypes();
    for (int i = 0; i < types.length; i++) {
      // A lazy attribute has a placeholder of another class.
      if (types[i] instanceof BasicType<?> type
          && Stream.of(snapshot[i], values[i]).allMatch(type.getReturnedClass()::isInstance)
          && Objects.deepEquals(
              type.convertToRelationalValue(snapshot[i]),
              type.convertToRelationalValue(values[i]))) {
        snapshot[i] = values[i];
      }
    }
  }

  private void refresh(Cached cached) {
    PersistenceContext context = session.getPersistenceContextInternal();
    EntityKey key = cached.entry().getEntityKey();
    Object proxy = context.getProxy(key);
    // A cascade could reach a deleted row, so only the first entity is admitted.
    AtomicBoolean isFirst = new AtomicBoolean(true);
    RefreshContext withoutCascade = entity -> isFirst.getAndSet(false);
    session.refresh(cached.entry().getEntityName(), cached.entity(), withoutCascade);
    if (proxy != null) {
      // The refresh forgets the proxy, so a later query would return another object for the row.
      context.addProxy(key, proxy);
    }
  }

  private List<Cached> loadedEntities() {
    return Stream.of(session.getPersistenceContextInternal().reentrantSafeEntityEntries())
        .filter(managed -> Hibernate.isInitialized(managed.getKey()))
        .map(managed -> new Cached(managed.getKey(), managed.getValue()))
        .toList();
  }

  /**
   * The session's own method would cascade to entities that still exist, and lose their later
   * changes.
   */
  private void detach(Cached cached) {
    PersistenceContext context = session.getPersistenceContextInternal();
    EntityPersister persister = cached.entry().getPersister();
    new EvictVisitor(session, cached.entity())
        .processEntityPropertyValues(
            persister.getValues(cached.entity()), persister.getPropertyTypes());
    context.removeEntityHolder(cached.entry().getEntityKey());
    context.removeEntry(cached.entity());
  }

  @Override
  public boolean flushesAtCommit() {
    return session.getHibernateFlushMode() != FlushMode.MANUAL;
  }

  @Override
  public boolean keepsConnection() {
    return session
            .getJdbcCoordinator()
            .getLogicalConnection()
            .getConnectionHandlingMode()
            .getReleaseMode()
        == ConnectionReleaseMode.ON_CLOSE;
  }
}
