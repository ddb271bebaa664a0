package io.leasehold.server.fake;

import io.leasehold.core.auth.AuthState;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.server.auth.AccessChecker;
import io.leasehold.server.auth.DryRunDenialLog;
import io.leasehold.server.auth.RenewalAuthorizer;
import io.leasehold.server.route.RequestRouter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

/** Provides permission checks for a cluster that requires no login. */
public final class AllPermissions {
  private AllPermissions() {}

  /** Returns the permissions to everything. */
  public static AccessChecker access() {
    return new AccessChecker(() -> AuthState.INITIAL, new LeaseTable());
  }

  /** Returns the permissions to renew all leases. */
  public static RenewalAuthorizer renewals(RequestRouter router) {
    return new RenewalAuthorizer(
        access(),
        new LeaseTable(),
        (reader, failed) -> {},
        router,
        new DryRunDenialLog(new SimpleMeterRegistry()),
        null,
        System::nanoTime);
  }
}
