package io.leasehold.server.auth;

import io.leasehold.core.auth.DenialReason;
import io.leasehold.core.auth.RequiredPermission;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reports requests that would be refused if permissions were enforced, without refusing them.
 * Checks leases on the threads that read keys. Any thread.
 */
public final class AuthDryRun {
  private final AccessChecker access;
  private final DryRunDenialLog reports;
  private final KeyViewExecutor views;

  public AuthDryRun(AccessChecker access, DryRunDenialLog reports, KeyViewExecutor views) {
    this.access = access;
    this.reports = reports;
    this.views = views;
  }

  /** Reports a request if its caller lacks a required permission. */
  public void consider(Caller caller, String request, List<RequiredPermission> needs) {
    boolean isAboutLeases =
        needs.stream()
            .anyMatch(
                need ->
                    need instanceof RequiredPermission.RenewLease
                        || need instanceof RequiredPermission.RevokeLease);
    if (!isAboutLeases || caller.user().isEmpty()) {
      report(caller, request, access.decide(caller, needs));
    } else {
      views.read(view -> report(caller, request, access.decide(caller, needs, view)), error -> {});
    }
  }

  private void report(Caller caller, String request, @Nullable DenialReason denial) {
    if (denial != null) {
      reports.wouldRefuse(caller, request, denial);
    }
  }
}
