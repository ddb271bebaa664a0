package io.leasehold.server.auth;

import io.leasehold.core.auth.AccessRules;
import io.leasehold.core.auth.AuthMode;
import io.leasehold.core.auth.AuthState;
import io.leasehold.core.auth.DenialReason;
import io.leasehold.core.auth.RequiredPermission;
import io.leasehold.core.auth.Verb;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyView;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.server.call.EtcdError;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks the permissions of requests that do not go through the log, by the {@link AccessRules}.
 * Any thread.
 */
public final class AccessChecker {
  /** For permission checks that involve no leases. */
  private static final AccessRules.Leases NO_LEASES =
      new AccessRules.Leases() {
        @Override
        public long ownerOf(long leaseId) {
          return NO_LEASE;
        }

        @Override
        public @Nullable ByteArray nextAttached(long leaseId, ByteArray from) {
          return null;
        }
      };

  private final Supplier<AuthState> auth;
  private final LeaseTable leases;

  /**
   * @param auth supplies the users, roles and limits as applied here
   */
  public AccessChecker(Supplier<AuthState> auth, LeaseTable leases) {
    this.auth = auth;
    this.leases = leases;
  }

  /** Returns the users, roles and limits as applied here. */
  public AuthState auth() {
    return auth.get();
  }

  /** Returns whether permissions are currently enforced. */
  public boolean isOn() {
    return auth.get().mode() == AuthMode.ON;
  }

  public boolean isAdmin(Caller caller) {
    return refusal(caller, List.of(RequiredPermission.Level.ADMIN)) == null;
  }

  /** Returns why a request that has nothing to do with leases is refused; null when it is not. */
  public @Nullable EtcdError refusal(Caller caller, List<RequiredPermission> needs) {
    return isOn() ? errorOf(caller, decide(caller, needs, NO_LEASES)) : null;
  }

  /** Returns why some keys may not be read; null when they may. */
  public @Nullable EtcdError readRefusal(Caller caller, KeyBounds range) {
    return refusal(caller, List.of(new RequiredPermission.Keys(Verb.READ, range)));
  }

  /**
   * As {@link #refusal(Caller, List)}, for a request that may involve leases.
   *
   * @param view opened before this call, so that the permissions are not older than the keys
   */
  public @Nullable EtcdError refusal(Caller caller, List<RequiredPermission> needs, KeyView view) {
    return isOn() ? errorOf(caller, decide(caller, needs, new LeasesIn(view))) : null;
  }

  /** Evaluates permissions even while they are not enforced. */
  @Nullable DenialReason decide(Caller caller, List<RequiredPermission> needs, KeyView view) {
    return decide(caller, needs, new LeasesIn(view));
  }

  @Nullable DenialReason decide(Caller caller, List<RequiredPermission> needs) {
    return decide(caller, needs, NO_LEASES);
  }

  private @Nullable DenialReason decide(
      Caller caller, List<RequiredPermission> needs, AccessRules.Leases with) {
    AuthState now = auth.get();
    DenialReason denial = AccessRules.decide(now, caller.user(), needs, with);
    boolean isFree = needs.isEmpty() || now.mode() == AuthMode.OFF;
    return denial == null && !isFree && caller.userIn(now) == null ? DenialReason.NO_RIGHT : denial;
  }

  private static @Nullable EtcdError errorOf(Caller caller, @Nullable DenialReason denial) {
    if (denial == null) {
      return null;
    }
    return switch (denial) {
      case NO_USER -> caller.mustLogIn() ? EtcdError.LOG_IN_NOW : EtcdError.EMPTY_USER_NAME;
      case NO_RIGHT -> EtcdError.PERMISSION_DENIED;
    };
  }

  /** This member's leases, with a point-in-time view of their keys. */
  private final class LeasesIn implements AccessRules.Leases {
    private final KeyView view;

    LeasesIn(KeyView view) {
      this.view = view;
    }

    @Override
    public long ownerOf(long leaseId) {
      Lease lease = leases.get(leaseId);
      return lease == null ? NO_LEASE : lease.owner();
    }

    @Override
    public @Nullable ByteArray nextAttached(long leaseId, ByteArray from) {
      return view.nextAttached(leaseId, from);
    }
  }
}
