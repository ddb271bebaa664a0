package io.leasehold.core.auth;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a user has the permissions that a request requires. Commands are checked while
 * they are applied, reads after their read barrier, and renewals when they arrive. Stateless; any
 * thread.
 */
public final class AccessRules {
  private AccessRules() {}

  /** Looks up the owner and the keys of a lease, for permission checks. */
  public interface Leases {
    /** Stands for the owner of a lease that does not exist. */
    long NO_LEASE = -1;

    /**
     * Returns the {@linkplain User#id ID} of the user that a lease belongs to, {@link User#NO_ID}
     * when it has no owner, {@link #NO_LEASE} when there is no such lease.
     */
    long ownerOf(long leaseId);

    /** Returns the first key at or after {@code from} that is attached to a lease, or null. */
    @Nullable ByteArray nextAttached(long leaseId, ByteArray from);
  }

  /**
   * Returns why a user is denied; null if allowed.
   *
   * @param user empty when the request names none
   */
  public static @Nullable DenialReason decide(
      AuthState auth, String user, List<RequiredPermission> needs, Leases leases) {
    for (RequiredPermission need : needs) {
      DenialReason denial = decide(auth, user, need, leases);
      if (denial != null) {
        return denial;
      }
    }
    return null;
  }

  /** As {@link #decide(AuthState, String, List, Leases)}, for one permission. */
  public static @Nullable DenialReason decide(
      AuthState auth, String user, RequiredPermission need, Leases leases) {
    if (auth.mode() == AuthMode.OFF) {
      return null;
    }
    if (user.isEmpty()) {
      return DenialReason.NO_USER;
    }
    EffectivePermissions rights = auth.rightsOf(user);
    if (rights == null) {
      return DenialReason.NO_RIGHT;
    }
    return rights.isAdmin() || has(rights, need, leases) ? null : DenialReason.NO_RIGHT;
  }

  private static boolean has(EffectivePermissions rights, RequiredPermission need, Leases leases) {
    User user = rights.user();
    if (need instanceof RequiredPermission.Keys keys) {
      return rights.cover(keys.verb(), keys.range());
    } else if (need instanceof RequiredPermission.RenewLease hold) {
      long owner = leases.ownerOf(hold.leaseId());
      return owner == Leases.NO_LEASE
          || owner == user.id()
          || coversKeys(rights, Verb.WRITE, hold.leaseId(), leases, owner == User.NO_ID);
    } else if (need instanceof RequiredPermission.RevokeLease end) {
      long owner = leases.ownerOf(end.leaseId());
      return owner == Leases.NO_LEASE
          || coversKeys(
              rights, Verb.WRITE, end.leaseId(), leases, owner == User.NO_ID || owner == user.id());
    } else if (need instanceof RequiredPermission.ReadAttached read) {
      return coversKeys(rights, Verb.READ, read.leaseId(), leases, true);
    } else if (need instanceof RequiredPermission.ViewLease know) {
      long owner = leases.ownerOf(know.leaseId());
      return owner == user.id()
          || (owner == User.NO_ID && coversKeys(rights, Verb.READ, know.leaseId(), leases, true));
    } else if (need instanceof RequiredPermission.ReadUser read) {
      return read.name().equals(user.name());
    } else if (need instanceof RequiredPermission.ReadRole read) {
      return user.roles().contains(read.name());
    } else if (need instanceof RequiredPermission.Level level) {
      return level == RequiredPermission.Level.USER;
    }
    throw new IllegalStateException("no rule for " + need);
  }

  /**
   * Returns whether all keys of a lease may be read or written. Checks one key per permitted range,
   * however many keys the lease has.
   *
   * @param withoutKeys the result when the lease has no keys
   */
  private static boolean coversKeys(
      EffectivePermissions rights, Verb verb, long leaseId, Leases leases, boolean withoutKeys) {
    ByteArray key = leases.nextAttached(leaseId, ByteArray.EMPTY);
    if (key == null) {
      return withoutKeys;
    }
    while (key != null) {
      KeyBounds around = rights.around(verb, key);
      if (around == null) {
        return false;
      }
      ByteArray end = around.end();
      key = end == null ? null : leases.nextAttached(leaseId, end);
    }
    return true;
  }
}
