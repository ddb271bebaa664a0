package io.leasehold.spring.boot.internal.orm;

import jakarta.persistence.EntityManager;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.ConnectionReleaseMode;
import org.hibernate.FlushMode;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.event.internal.EvictVisitor;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.RefreshContext;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.proxy.HibernateProxy;
import org.hibernate.type.BasicType;
import org.hibernate.type.CollectionType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * Refreshes the entities that a session of Hibernate 6 or 7 has cached before a lock, as with
 * open-in-view.
 *
 * <p>It uses Hibernate's SPI, since JPA cannot list the managed entities. The session's thread.
 */
final class HibernateSession implements OrmSession {
  private final EventSource session;

  private HibernateSession(EventSource session) {
    this.session = session;
  }

  static Optional<OrmSession> of(EntityManager entities) {
    return entities.getDelegate() instanceof EventSource session
        ? Optional.of(new HibernateSession(session))
        : Optional.empty();
  }

  @Override
  public void refreshEntities() {
    requireNoChanges();
    endImplicitTransaction();
    forgetCollectionShortcuts();
    List<CachedEntity> stale = new ArrayList<>();
    List<CachedEntity> deleted = new ArrayList<>();
    loadedEntities().stream()
        .collect(
            Collectors.groupingBy(CachedEntity::persister, LinkedHashMap::new, Collectors.toList()))
        .forEach(
            (persister, entities) -> {
              if (EntityTables.exists(session, persister)) {
                compare(persister, entities, stale, deleted);
              }
            });
    ReplacedValues replaced = new ReplacedValues(session);
    stale.forEach(cached -> refresh(cached, replaced));
    deleted.forEach(replaced::watchDeleted);
    deleted.forEach(this::detach);
  }

  /**
   * Without auto-commit, an earlier read has left a transaction open, whose snapshot may be old.
   */
  private void endImplicitTransaction() {
    if (!session.isTransactionInProgress()
        && session.getJdbcCoordinator().getLogicalConnection().isPhysicallyConnected()) {
      session.doWork(
          connection -> {
            if (!connection.getAutoCommit()) {
              connection.commit();
            }
          });
    }
  }

  private void compare(
      EntityPersister persister,
      List<CachedEntity> entities,
      List<CachedEntity> stale,
      List<CachedEntity> deleted) {
    RowComparison rows = new RowComparison(session, persister, entities);
    for (CachedEntity cached : entities) {
      if (!rows.exists(cached)) {
        // Refreshing a deleted row would mark the transaction for rollback.
        deleted.add(cached);
      } else if (!rows.isCurrent(cached)) {
        // With a lower mode, a join in another entity's refresh would reject the old version.
        cached.entry().setLockMode(LockMode.READ);
        stale.add(cached);
      }
    }
  }

  /**
   * Even a collection that is not loaded can remember its size, or the query that found its owner.
   */
  private void forgetCollectionShortcuts() {
    PersistenceContext context = session.getPersistenceContextInternal();
    loadedEntities()
        .forEach(
            cached -> context.getBatchFetchQueue().removeSubselect(cached.entry().getEntityKey()));
    context.forEachCollectionEntry(
        (collection, entry) -> {
          if (!collection.wasInitialized() && !collection.isDirty()) {
            collection.postAction();
          }
        },
        false);
  }

  private void requireNoChanges() {
    List<Runnable> undo = new ArrayList<>();
    try {
      loadedEntities().forEach(cached -> markEqualColumnsClean(cached, undo));
      if (session.isDirty()) {
        throw new IllegalStateException(
            "an entity was changed before the lock or its fence, so the change may rest on stale data; change it under the lock, or set guardsDatabase to false if the lock guards something else");
      }
    } finally {
      undo.forEach(Runnable::run);
    }
  }

  /**
   * Hibernate regards a converted attribute without {@code equals} as changed, unless its snapshot
   * is the same object. Such a snapshot would hide later changes, so this must be undone.
   */
  private static void markEqualColumnsClean(CachedEntity cached, List<Runnable> undo) {
    Object[] snapshot = cached.entry().getLoadedState();
    if (snapshot == null) {
      // The entity is read-only.
      return;
    }
    Object[] original = snapshot.clone();
    undo.add(() -> System.arraycopy(original, 0, snapshot, 0, original.length));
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

  @SuppressWarnings("ReferenceEquality") // The application holds the object itself.
  private void refresh(CachedEntity cached, ReplacedValues replaced) {
    @Nullable Object[] before = cached.values();
    reload(cached);
    @Nullable Object[] after = cached.values();
    for (int i = 0; i < before.length; i++) {
      Object former = before[i];
      if (former == null || former == after[i]) {
        continue;
      }
      if (former instanceof PersistentCollection<?> lazy
          && !lazy.wasInitialized()
          && after[i] instanceof PersistentCollection<?> fresh
          && Objects.equals(lazy.getKey(), fresh.getKey())) {
        putBack(cached, i, lazy, fresh);
      } else {
        replaced.watch(cached, i, former);
      }
    }
  }

  /** A collection that is not loaded cannot be stale, and the application may have taken it. */
  private void putBack(
      CachedEntity owner,
      int attribute,
      PersistentCollection<?> lazy,
      PersistentCollection<?> fresh) {
    PersistenceContext context = session.getPersistenceContextInternal();
    CollectionPersister mapping = context.getCollectionEntry(fresh).getLoadedPersister();
    new EvictVisitor(session, owner.entity())
        .evictCollection(fresh, (CollectionType) owner.persister().getPropertyTypes()[attribute]);
    lazy.setCurrentSession(session);
    context.addUninitializedDetachedCollection(mapping, lazy);
    owner.persister().setValue(owner.entity(), attribute, lazy);
    Object[] snapshot = context.getEntry(owner.entity()).getLoadedState();
    if (snapshot != null) {
      snapshot[attribute] = lazy;
    }
  }

  private void reload(CachedEntity cached) {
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

  private List<CachedEntity> loadedEntities() {
    return Stream.of(session.getPersistenceContextInternal().reentrantSafeEntityEntries())
        .filter(managed -> Hibernate.isInitialized(managed.getKey()))
        .map(managed -> new CachedEntity(managed.getKey(), managed.getValue()))
        .toList();
  }

  /**
   * The session's own method would cascade to entities that still exist, and lose their later
   * changes.
   */
  private void detach(CachedEntity cached) {
    PersistenceContext context = session.getPersistenceContextInternal();
    EntityPersister persister = cached.entry().getPersister();
    new EvictVisitor(session, cached.entity())
        .processEntityPropertyValues(
            persister.getValues(cached.entity()), persister.getPropertyTypes());
    context.removeEntityHolder(cached.entry().getEntityKey());
    context.removeEntry(cached.entity());
  }

  @Override
  public boolean manages(Object candidate) {
    return candidate instanceof HibernateProxy
        || session.getPersistenceContextInternal().isEntryFor(candidate);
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
