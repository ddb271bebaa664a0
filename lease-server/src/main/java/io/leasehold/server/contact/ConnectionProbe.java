package io.leasehold.server.contact;

import org.jspecify.annotations.Nullable;

/**
 * Holds the result of pinging a lease holder's connection, as of one point in time. A connection
 * that was silent at lease expiry closes later, which says nothing about the lease. Any thread.
 */
final class ConnectionProbe {
  private volatile ClientProber.@Nullable Finding finding;

  void conclude(ClientProber.Finding found) {
    finding = found;
  }

  /** Returns whether the probe has a result. */
  boolean isDone() {
    return finding != null;
  }

  /** Returns the result; nothing while the client still has time to respond. */
  ClientProber.Finding finding() {
    ClientProber.Finding found = finding;
    return found == null ? ClientProber.Finding.NOTHING : found;
  }
}
