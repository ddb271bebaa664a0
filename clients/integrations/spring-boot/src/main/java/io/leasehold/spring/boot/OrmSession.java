package io.leasehold.spring.boot;

import java.util.stream.Stream;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.util.ClassUtils;

/**
 * Exposes what a fence needs of a transaction's persistence context. It keeps Hibernate's classes
 * optional.
 */
interface OrmSession {
  boolean HAS_HIBERNATE =
      Stream.of("org.hibernate.Session", "org.springframework.orm.jpa.EntityManagerHolder")
          .allMatch(name -> ClassUtils.isPresent(name, OrmSession.class.getClassLoader()));

  /** Stands for a transaction with plain JDBC. */
  OrmSession NONE =
      new OrmSession() {
        @Override
        public void refreshEntities() {}

        @Override
        public boolean flushesAtCommit() {
          return false;
        }

        @Override
        public boolean keepsConnection() {
          return true;
        }
      };

  /** Returns a manager's session on this thread: that of its transaction, or of open-in-view. */
  static OrmSession of(AbstractPlatformTransactionManager manager) {
    return HAS_HIBERNATE ? HibernateSession.of(manager) : NONE;
  }

  /**
   * Reloads the cached entities that may be stale, and detaches those whose rows are deleted.
   *
   * @throws IllegalStateException if an entity has unsaved changes
   */
  void refreshEntities();

  boolean flushesAtCommit();

  /** Returns whether the session still has its connection after the commit or rollback. */
  boolean keepsConnection();
}
