package io.leasehold.server.contact;

import org.jspecify.annotations.Nullable;

/**
 * Preserves the state of a client's connection at one point in time. A connection that was silent
 * at lease expiry closes later, which says nothing about the lease. Any thread.
 */
final class Probe {
  private volatile ClientConnection.@Nullable Finding finding;

  void conclude(ClientConnection.Finding found) {
    finding = found;
  }

  /** Tells whether something was found out. */
  boolean isDone() {
    return finding != null;
  }

  /** Returns the result; nothing while the client still has time to respond. */
  ClientConnection.Finding finding() {
    ClientConnection.Finding found = finding;
    return found == null ? ClientConnection.Finding.NOTHING : found;
  }
}
