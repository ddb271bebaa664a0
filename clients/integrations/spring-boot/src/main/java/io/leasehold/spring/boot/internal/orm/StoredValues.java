package io.leasehold.spring.boot.internal.orm;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.event.spi.EventSource;
import org.hibernate.type.BasicType;
import org.hibernate.type.CollectionType;
import org.hibernate.type.ComponentType;
import org.hibernate.type.EntityType;
import org.hibernate.type.ListType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;
import org.springframework.util.CollectionUtils;
import org.springframework.util.ObjectUtils;

/**
 * Converts the attributes of entities into copies of what Hibernate would store, so that they can
 * be compared.
 */
record StoredValues(EventSource session) {
  /** Returns a list that equals another if both stand for the same columns. */
  List<@Nullable Object> of(Type type, @Nullable Object value) {
    List<@Nullable Object> columns = new ArrayList<>();
    if (type instanceof ComponentType component) {
      Type[] parts = component.getSubtypes();
      for (int i = 0; i < parts.length; i++) {
        columns.addAll(
            of(
                parts[i],
                component.getReturnedClass().isInstance(value)
                    ? component.getPropertyValue(value, i)
                    : value));
      }
    } else if (type instanceof CollectionType collection) {
      if (Hibernate.isInitialized(value)) {
        columns.add(elements(collection, value));
      }
    } else {
      columns.add(value == null ? null : column(type, value));
    }
    return columns;
  }

  private @Nullable Object column(Type type, Object value) {
    if (!type.getReturnedClass().isInstance(value)) {
      // A lazy attribute has a placeholder.
      return value;
    } else if (type instanceof EntityType) {
      return session.getEntityManagerFactory().getPersistenceUnitUtil().getIdentifier(value);
    } else if (type instanceof BasicType<?> basic) {
      Object stored = basic.convertToRelationalValue(type.deepCopy(value, session.getFactory()));
      return stored != null && stored.getClass().isArray()
          ? CollectionUtils.arrayToList(stored)
          : stored;
    }
    return value;
  }

  /** Returns the elements in their order if that is stored, and otherwise counts them. */
  private Object elements(CollectionType collection, @Nullable Object value) {
    Type element = collection.getElementType(session.getFactory());
    Stream<List<?>> elements =
        value instanceof Map<?, ?> map
            ? map.entrySet().stream()
                .map(entry -> Arrays.asList(entry.getKey(), of(element, entry.getValue())))
            : elementsOf(value).stream().map(one -> of(element, one));
    return isOrdered(collection)
        ? elements.toList()
        : elements.collect(Collectors.groupingBy(one -> one, Collectors.counting()));
  }

  static boolean isOrdered(CollectionType collection) {
    return collection instanceof ListType || collection.isArrayType();
  }

  /** Returns the elements of a collection or array, or the values of a map. */
  static Collection<?> elementsOf(@Nullable Object value) {
    if (value instanceof Map<?, ?> map) {
      return map.values();
    } else if (value instanceof Collection<?> collection) {
      return collection;
    }
    return ObjectUtils.isArray(value) ? CollectionUtils.arrayToList(value) : List.of();
  }
}
