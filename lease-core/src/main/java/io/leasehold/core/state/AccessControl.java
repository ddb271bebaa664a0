package io.leasehold.core.state;

import io.leasehold.core.auth.AccessRules;
import io.leasehold.core.auth.AuthChange;
import io.leasehold.core.auth.AuthChangeApplier;
import io.leasehold.core.auth.AuthMode;
import io.leasehold.core.auth.AuthState;
import io.leasehold.core.auth.DenialReason;
import io.leasehold.core.auth.Limit;
import io.leasehold.core.auth.User;
import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyRefusal;
import io.leasehold.core.key.KeyStore;
import io.leasehold.core.lease.Holder;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.core.lease.LeaseWithHolder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks the permissions of each command when it is applied, and applies changes of users and
 * roles. Confined to the apply thread.
 */
final class AccessControl implements AccessRules.Leases {
  private final StateStore store;
  private final KeyStore keyStore;
  private final LeaseTable leases;

  /** How many leases each user owns, by the user's ID. */
  private final Map<Long, Long> owned = new HashMap<>();

  private final HolderInterner holders;
  private AuthState auth = AuthState.INITIAL;

  AccessControl(StateStore store, KeyStore keyStore, LeaseTable leases) {
    this.store = store;
    this.keyStore = keyStore;
    this.leases = leases;
    this.holders = new HolderInterner(leases);
  }

  AuthState auth() {
    return auth;
  }

  /** Reloads the state; {@link #newLease} follows for each lease. */
  void reload() {
    owned.clear();
    holders.clear();
    auth = store.auth();
  }

  /** Returns the hash of the users, roles and limits. */
  long hash() {
    return RecordHash.of(auth);
  }

  /** Returns why a command must not be applied, or null. */
  @Nullable KeyRefusal refusal(LoggedCommand logged) {
    if (auth.mode() != AuthMode.ON || logged.client().equals(ClientIdentity.MEMBER)) {
      return null;
    }
    String user = logged.client().user();
    DenialReason denial =
        AccessRules.decide(auth, user, CommandPermissions.of(logged.command()), this);
    if (denial != null) {
      return denial == DenialReason.NO_USER ? KeyRefusal.NO_USER : KeyRefusal.NO_RIGHT;
    }
    return grantsLease(logged.command())
            && leasesOf(user) >= auth.limitOf(Limit.Kind.USER_LEASES, user)
        ? KeyRefusal.LEASE_LIMIT
        : null;
  }

  private boolean grantsLease(Command command) {
    return switch (command.type()) {
      case GRANT -> true;
      case ACQUIRE -> {
        Command.Acquire acquire = (Command.Acquire) command;
        yield acquire.grant() != null && leases.get(acquire.leaseId()) == null;
      }
      case HAND_OVER,
          STOP_RENEWALS,
          RELEASE,
          REVOKE,
          CHECKPOINT,
          REGISTER_MEMBER,
          CHANGE_MEMBERS,
          TRANSACT,
          COMPACT,
          SET_ALARM,
          CHANGE_AUTH,
          COMPLETE_RESTORE,
          BIND_INCARNATION,
          SET_CLUSTER_VERSION,
          NO_OP ->
          false;
    };
  }

  private long leasesOf(String user) {
    return owned.getOrDefault(idOf(user), 0L);
  }

  /** Returns the ID of a user; {@link User#NO_ID} for a name that no user has. */
  long idOf(String name) {
    User user = auth.user(name);
    return user == null ? User.NO_ID : user.id();
  }

  Outcome change(AuthChange change) {
    AuthChangeApplier.Applied applied = AuthChangeApplier.apply(auth, change);
    if (applied.state() != auth) {
      store.putAuth(auth, applied.state());
      auth = applied.state();
    }
    return new Outcome.AuthAnswered(applied.result(), auth.revision());
  }

  /** Returns the key prefix limits in effect. */
  List<Limit> keyLimits() {
    return auth.mode() == AuthMode.ON
        ? auth.limits().stream().filter(limit -> limit.kind() == Limit.Kind.PREFIX_KEYS).toList()
        : List.of();
  }

  /**
   * Creates a lease, and counts it for its owner.
   *
   * @param notesRenewals whether it is to remember who renewed it, which takes memory
   */
  Lease newLease(
      long leaseId, long ttlMillis, long endMillis, Holder holder, boolean notesRenewals) {
    if (holder.userId() != User.NO_ID) {
      owned.merge(holder.userId(), 1L, Long::sum);
    }
    if (holder.equals(Holder.UNKNOWN)) {
      return notesRenewals
          ? new LeaseWithHolder(leaseId, ttlMillis, endMillis, Holder.UNKNOWN)
          : new Lease(leaseId, ttlMillis, endMillis);
    }
    return new LeaseWithHolder(leaseId, ttlMillis, endMillis, holders.add(holder));
  }

  void ended(Lease lease) {
    Holder holder = lease.holder();
    if (holder.equals(Holder.UNKNOWN)) {
      return;
    }
    holders.remove(holder);
    if (holder.userId() != User.NO_ID) {
      owned.computeIfPresent(holder.userId(), (owner, count) -> count == 1 ? null : count - 1);
    }
  }

  @Override
  public long ownerOf(long leaseId) {
    Lease lease = leases.get(leaseId);
    return lease == null ? NO_LEASE : lease.owner();
  }

  @Override
  public @Nullable ByteArray nextAttached(long leaseId, ByteArray from) {
    Lease lease = leases.get(leaseId);
    return lease == null || !lease.mayHaveKeys()
        ? null
        : keyStore.pending().nextAttached(leaseId, from);
  }
}
