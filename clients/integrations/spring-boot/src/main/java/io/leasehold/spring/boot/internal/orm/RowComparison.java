package io.leasehold.spring.boot.internal.orm;

import jakarta.persistence.EntityManager;
import jakarta.persistence.FlushModeType;
import jakarta.persistence.Tuple;
import jakarta.persistence.criteria.CriteriaQuery;
import jakarta.persistence.criteria.From;
import jakarta.persistence.criteria.JoinType;
import jakarta.persistence.criteria.Path;
import jakarta.persistence.criteria.Root;
import jakarta.persistence.criteria.Selection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.logging.LogFactory;
import org.hibernate.event.spi.EventSource;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.CollectionType;
import org.hibernate.type.ComponentType;
import org.hibernate.type.EntityType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * Compares cached entities of one class with their rows, in one query for each batch. The session's
 * thread.
 */
final class RowComparison {
  private static final int BATCH_MAX = 1000;

  private final EventSource session;
  private final EntityManager entities;
  private final EntityPersister persister;
  private final StoredValues stored;

  /** The columns of each row that was found, by its ID. */
  private final Map<Object, List<@Nullable Object>> rows = new HashMap<>();

  /**
   * Describes a selected value; the ID of an associated entity has no type, since it needs no
   * conversion.
   */
  private record Column(Path<?> path, @Nullable Type type) {}

  RowComparison(EventSource session, EntityPersister persister, List<CachedEntity> cached) {
    this.session = session;
    this.entities = session;
    this.persister = persister;
    stored = new StoredValues(session);
    for (int from = 0; from < cached.size(); from += BATCH_MAX) {
      read(cached.subList(from, Math.min(cached.size(), from + BATCH_MAX)));
    }
  }

  boolean exists(CachedEntity cached) {
    // A filter of the session can hide a row from the query, but not from a snapshot.
    return rows.containsKey(cached.id())
        || persister.getDatabaseSnapshot(cached.id(), session) != null;
  }

  /**
   * Returns false when in doubt, and for an entity with a loaded collection, since the query has no
   * such column.
   */
  boolean isCurrent(CachedEntity cached) {
    List<@Nullable Object> row = rows.get(cached.id());
    if (row == null) {
      return false;
    }
    Type[] types = persister.getPropertyTypes();
    @Nullable Object[] values = cached.values();
    return row.equals(
        IntStream.range(0, types.length)
            .boxed()
            .flatMap(i -> stored.of(types[i], values[i]).stream())
            .toList());
  }

  private void read(List<CachedEntity> batch) {
    CriteriaQuery<Tuple> query = entities.getCriteriaBuilder().createTupleQuery();
    List<Column> columns = new ArrayList<>();
    try {
      Root<?> root = query.from(persister.getMappedClass());
      Path<?> id = idOf(root, persister);
      select(root, persister.getPropertyNames(), persister.getPropertyTypes(), columns);
      query.multiselect(
          Stream.<Selection<?>>concat(columns.stream().map(Column::path), Stream.of(id)).toList());
      query.where(id.in(batch.stream().map(CachedEntity::id).toList()));
    } catch (RuntimeException e) {
      LogFactory.getLog("io.leasehold.spring.boot.Locked")
          .debug("cannot compare " + persister.getEntityName() + ", so each one is refreshed", e);
      return;
    }
    for (Tuple row :
        entities.createQuery(query).setFlushMode(FlushModeType.COMMIT).getResultList()) {
      List<@Nullable Object> values = new ArrayList<>();
      for (int i = 0; i < columns.size(); i++) {
        Type type = columns.get(i).type();
        values.add(type == null ? row.get(i) : stored.of(type, row.get(i)).get(0));
      }
      rows.put(row.get(columns.size()), values);
    }
  }

  private void select(From<?, ?> owner, String[] names, Type[] types, List<Column> columns) {
    for (int i = 0; i < types.length; i++) {
      Type type = types[i];
      if (type instanceof BasicType<?>) {
        columns.add(new Column(owner.get(names[i]), type));
      } else if (type instanceof ComponentType component && isPlain(component)) {
        select(
            owner.join(names[i], JoinType.LEFT),
            component.getPropertyNames(),
            component.getSubtypes(),
            columns);
      } else if (type instanceof EntityType association) {
        EntityPersister target = association.getAssociatedEntityPersister(session.getFactory());
        columns.add(new Column(idOf(owner.join(names[i], JoinType.LEFT), target), null));
      } else if (!(type instanceof CollectionType)) {
        throw new UnsupportedOperationException("the attribute " + names[i]);
      }
    }
  }

  /** Returns whether an embeddable has one class, and a column for each attribute. */
  private static boolean isPlain(ComponentType component) {
    var mapping = component.getMappingModelPart().getEmbeddableTypeDescriptor();
    return mapping.getAggregateMapping() == null && !mapping.isPolymorphic();
  }

  private static Path<?> idOf(From<?, ?> entity, EntityPersister mapping) {
    Type type = mapping.getIdentifierType();
    Stream<Type> parts =
        type instanceof ComponentType composite
            ? Stream.of(composite.getSubtypes())
            : Stream.of(type);
    if (mapping.getIdentifierPropertyName() == null
        || !parts.allMatch(BasicType.class::isInstance)) {
      throw new UnsupportedOperationException("the ID of " + mapping.getEntityName());
    }
    return entity.get(mapping.getIdentifierPropertyName());
  }
}
