package io.leasehold.spring.boot.internal.orm;

import jakarta.persistence.EntityManager;
import java.util.Optional;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.util.ClassUtils;

/** Stands for a session of another JPA provider than Hibernate, whose entities cannot be listed. */
final class JpaSession implements OrmSession {
  private static final boolean HAS_HIBERNATE =
      ClassUtils.isPresent("org.hibernate.Session", JpaSession.class.getClassLoader());

  private final EntityManager entities;

  private JpaSession(EntityManager entities) {
    this.entities = entities;
  }

  static OrmSession in(Object resource) {
    if (!(resource instanceof EntityManagerHolder holder)) {
      return NONE;
    }
    Optional<OrmSession> known =
        HAS_HIBERNATE ? HibernateSession.of(holder.getEntityManager()) : Optional.empty();
    return known.orElseGet(() -> new JpaSession(holder.getEntityManager()));
  }

  @Override
  public void refreshEntities() {
    throw new IllegalStateException(
        "the EntityManager was opened before the lock, and only Hibernate's entities can be refreshed;"
            + " set spring.jpa.open-in-view=false");
  }

  @Override
  public boolean manages(Object candidate) {
    return entities.getMetamodel().getEntities().stream()
        .anyMatch(type -> type.getJavaType().isInstance(candidate));
  }

  @Override
  public boolean flushesAtCommit() {
    return true;
  }

  @Override
  public boolean keepsConnection() {
    return true;
  }
}
