package io.leasehold.liquibase;

import io.leasehold.client.LeaseClient;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * Registers the application's {@link LeaseClient} for Liquibase's locks, so that Liquibase does not
 * create its own from {@link LeaseholdConfiguration#ENDPOINTS}. Thread-safe.
 */
public final class ApplicationClients {
  /**
   * The one that was registered last is used. Static, since Liquibase makes its lock services
   * itself, and the scopes that it offers for state differ between threads.
   */
  private static final Deque<LeaseClient> CLIENTS = new ConcurrentLinkedDeque<>();

  private ApplicationClients() {}

  /** Keeps a client registered with Liquibase until closed. */
  public interface Registration extends AutoCloseable {
    @Override
    void close();
  }

  /**
   * Registers a client for Liquibase's locks. The caller remains responsible for closing the
   * client.
   */
  public static Registration register(LeaseClient client) {
    CLIENTS.push(client);
    return () -> CLIENTS.remove(client);
  }

  static Optional<LeaseClient> newest() {
    return Optional.ofNullable(CLIENTS.peek());
  }
}
