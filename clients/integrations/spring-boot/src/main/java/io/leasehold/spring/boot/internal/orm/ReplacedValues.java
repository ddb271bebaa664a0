package io.leasehold.spring.boot.internal.orm;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.event.spi.EventSource;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.resource.transaction.spi.TransactionObserver;
import org.hibernate.type.CollectionType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * Fails a session's commit if the application has changed an object that a refresh took out of the
 * session. The session's thread.
 */
final class ReplacedValues implements TransactionObserver {
  private final EventSource session;
  private final StoredValues stored;
  private final List<Replaced> all = new ArrayList<>();

  ReplacedValues(EventSource session) {
    this.session = session;
    stored = new StoredValues(session);
  }

  /** Watches a collection or mutable value that an entity had before its refresh. */
  void watch(CachedEntity owner, int attribute, Object former) {
    Type type = owner.persister().getPropertyTypes()[attribute];
    if (type instanceof CollectionType || type.isMutable()) {
      add(
          new Replaced(
              owner,
              attribute,
              () -> former,
              "it was taken from the entity before the lock refreshed that entity; get it from the entity under the lock"));
    }
  }

  void watchDeleted(CachedEntity deleted) {
    IntStream.range(0, deleted.values().length)
        .forEach(
            attribute ->
                add(
                    new Replaced(
                        deleted,
                        attribute,
                        () -> deleted.persister().getValue(deleted.entity(), attribute),
                        "its row was deleted before the lock; load the entity under the lock")));
  }

  private void add(Replaced replaced) {
    // A value without equals seems changed from the start.
    if (replaced.owner.entry().getLoadedState() != null && !replaced.hasChanged()) {
      if (all.isEmpty()) {
        session.getTransactionCoordinator().addObserver(this);
      }
      all.add(replaced);
    }
  }

  @Override
  public void afterBegin() {}

  /** Runs after the commit's flush. Hibernate rolls back on an exception. */
  @Override
  public void beforeCompletion() {
    for (Replaced replaced : all) {
      if (replaced.hasChanged()) {
        replaced.requireStored();
        replaced.remember();
      }
    }
  }

  @Override
  public void afterCompletion(boolean isCommitted, boolean isDelayed) {
    if (!isCommitted) {
      all.forEach(Replaced::remember);
    }
  }

  private final class Replaced {
    final CachedEntity owner;
    private final int attribute;
    private final Type type;
    private final Supplier<@Nullable Object> value;
    private final String advice;
    private List<?> before = List.of();
    private List<?> elementsBefore = List.of();

    Replaced(CachedEntity owner, int attribute, Supplier<@Nullable Object> value, String advice) {
      this.owner = owner;
      this.attribute = attribute;
      this.type = owner.persister().getPropertyTypes()[attribute];
      this.value = value;
      this.advice = advice;
      remember();
    }

    void remember() {
      before = stored.of(type, value.get());
      elementsBefore = elements();
    }

    private List<?> elements() {
      boolean isLoaded = type instanceof CollectionType && Hibernate.isInitialized(value.get());
      return isLoaded ? new ArrayList<>(StoredValues.elementsOf(value.get())) : List.of();
    }

    boolean hasChanged() {
      return !before.equals(stored.of(type, value.get()));
    }

    void requireStored() {
      if (!isCopiedToEntity() && !isStoredByElements()) {
        throw new IllegalStateException(
            "the change to %s.%s cannot be stored, because %s"
                .formatted(
                    owner.persister().getEntityName(),
                    owner.persister().getPropertyNames()[attribute],
                    advice));
      }
    }

    private boolean isCopiedToEntity() {
      Object managed =
          session.getPersistenceContextInternal().getEntity(owner.entry().getEntityKey());
      return managed != null
          && stored
              .of(type, owner.persister().getValue(managed, attribute))
              .equals(stored.of(type, value.get()));
    }

    /**
     * A collection with {@code mappedBy} stores nothing itself, but can add and delete its
     * elements.
     */
    private boolean isStoredByElements() {
      if (!(type instanceof CollectionType collection) || StoredValues.isOrdered(collection)) {
        return false;
      }
      CollectionPersister mapping =
          session.getFactory().getMappingMetamodel().getCollectionDescriptor(collection.getRole());
      return mapping.isInverse()
          && difference(elements(), elementsBefore).allMatch(session::contains)
          && !(mapping.hasOrphanDelete()
              && difference(elementsBefore, elements()).anyMatch(session::contains));
    }
  }

  private static Stream<?> difference(List<?> some, List<?> others) {
    Set<?> excluded = new HashSet<>(others);
    return some.stream().filter(one -> !excluded.contains(one));
  }
}
