package io.leasehold.spring.boot.internal.orm;

import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** Exposes what a lock needs of a persistence context. It keeps the classes of JPA optional. */
public interface OrmSession {
  boolean HAS_JPA =
      Stream.of(
              "jakarta.persistence.EntityManager",
              "org.springframework.orm.jpa.EntityManagerHolder")
          .allMatch(name -> ClassUtils.isPresent(name, OrmSession.class.getClassLoader()));

  /** Stands for a transaction with plain JDBC. */
  OrmSession NONE =
      new OrmSession() {
        @Override
        public void refreshEntities() {}

        @Override
        public boolean manages(Object candidate) {
          return false;
        }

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
    return resourceOf(manager).map(OrmSession::in).orElse(NONE);
  }

  /** Returns what Spring has bound to this thread for a manager. */
  static Optional<Object> resourceOf(AbstractPlatformTransactionManager manager) {
    return manager instanceof ResourceTransactionManager resources
        ? Optional.ofNullable(
            TransactionSynchronizationManager.getResource(resources.getResourceFactory()))
        : Optional.empty();
  }

  /** Returns the session in a resource that Spring has bound to this thread. */
  static OrmSession in(Object resource) {
    return HAS_JPA ? JpaSession.in(resource) : NONE;
  }

  /**
   * Reloads the cached entities that may be stale, and detaches those whose rows are deleted.
   *
   * @throws IllegalStateException if an entity has unsaved changes, or the provider cannot do this
   */
  void refreshEntities();

  /** Returns whether an object is, or may be, an entity of this session. */
  boolean manages(Object candidate);

  boolean flushesAtCommit();

  /** Returns whether the session still has its connection after the commit or rollback. */
  boolean keepsConnection();
}
