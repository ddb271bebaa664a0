package io.leasehold.server.fake;

import io.leasehold.core.auth.AuthState;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.server.auth.AccessChecker;
import io.leasehold.server.auth.RefusalReports;
import io.leasehold.server.auth.RenewalRights;
import io.leasehold.server.route.RequestRouter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

/** Provides permission checks for a cluster that requires no login. */
public final class OpenRights {
  private OpenRights() {}

  /** Returns the rights to everything. */
  public static AccessChecker access() {
    return new AccessChecker(() -> AuthState.INITIAL, new LeaseTable());
  }

  /** Returns the rights to renew all leases. */
  public static RenewalRights renewals(RequestRouter router) {
    return new RenewalRights(
        access(),
        new LeaseTable(),
        (reader, failed) -> {},
        router,
        new RefusalReports(new SimpleMeterRegistry()),
        null,
        System::nanoTime);
  }
}
