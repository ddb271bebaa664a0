package io.leasehold.tls.time;

import java.time.Instant;
import java.time.InstantSource;

/** Reads the system's wall clock. It may jump, so it is used only for certificates. */
public final class SystemInstantSource implements InstantSource {
  @Override
  public Instant instant() {
    return Instant.now();
  }
}
