package io.leasehold.spring.boot;

import java.util.Optional;
import org.springframework.orm.jpa.EntityManagerHolder;

/** Stands for a session of another JPA provider than Hibernate, whose entities cannot be listed. */
final class JpaSession implements OrmSession {
  private static final boolean HAS_HIBERNATE =
      SpringTransactions.isPresent("org.hibernate.Session");

  private JpaSession() {}

  static OrmSession in(Object resource) {
    if (!(resource instanceof EntityManagerHolder holder)) {
      return NONE;
    }
    Optional<OrmSession> known =
        HAS_HIBERNATE ? HibernateSession.of(holder.getEntityManager()) : Optional.empty();
    return known.orElseGet(JpaSession::new);
  }

  @Override
  public void refreshEntities() {
    throw new IllegalStateException(
        "the EntityManager was opened before the lock, and only Hibernate's entities can be refreshed;"
            + " set spring.jpa.open-in-view=false");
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
