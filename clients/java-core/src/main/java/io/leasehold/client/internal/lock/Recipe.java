package io.leasehold.client.internal.lock;

import io.leasehold.client.internal.ClientContext;
import io.leasehold.client.internal.lock.LockProtocol.Listener;
import io.leasehold.client.internal.lock.LockProtocol.Request;
import io.leasehold.client.internal.lock.LockProtocol.Ticket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements etcd's recipe for clusters without the lock service: creates a key, and watches the
 * older keys until they are gone.
 */
record Recipe(ClientContext core) implements LockProtocol {
  private static final Logger LOG = LoggerFactory.getLogger(Recipe.class);

  @Override
  public Ticket acquire(Request request, Listener listener) {
    if (request.lock().priority() != 0) {
      LOG.warn(
          "{} waits without its priority: the cluster is etcd, or has members of 0.2",
          request.key());
    }
    RecipeTicket ticket = new RecipeTicket(core, request, listener);
    ticket.join();
    return ticket;
  }
}
