package io.leasehold.spring.boot.internal.orm;

import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/** Pairs an entity in a Hibernate session with the session's entry for it. */
record CachedEntity(Object entity, EntityEntry entry) {
  EntityPersister persister() {
    return entry.getPersister();
  }

  Object id() {
    return entry.getId();
  }

  @Nullable Object[] values() {
    return persister().getValues(entity);
  }
}
