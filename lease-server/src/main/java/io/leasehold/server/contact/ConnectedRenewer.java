package io.leasehold.server.contact;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.lease.Renewer;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a client that renews leases through this member, with the connection to probe if it
 * stops renewing.
 */
final class ConnectedRenewer extends Renewer {
  private final @Nullable ClientProber connection;

  /**
   * @param connection null when it is not known
   */
  ConnectedRenewer(ClientIdentity client, @Nullable ClientProber connection) {
    super(client);
    this.connection = connection;
  }

  @Nullable ClientProber connection() {
    return connection;
  }
}
