package io.leasehold.server.insight.holders;

import io.leasehold.core.auth.AuthState;
import io.leasehold.core.auth.User;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.lease.Holder;
import io.leasehold.server.auth.AccessChecker;
import io.leasehold.server.auth.Caller;

/**
 * Restricts a user's diagnostic queries to the keys that it may read and its own leases. Any
 * thread.
 */
public record Visibility(AccessChecker access, Caller caller) {
  /** Is equal for requests that see the same keys. */
  record Scope(long userId, long authRevision) {
    private static final Scope ALL = new Scope(User.NO_ID, -1);
  }

  Scope scope() {
    AuthState auth = access.auth();
    User user = caller.userIn(auth);
    return seesAllKeys()
        ? Scope.ALL
        : new Scope(user == null ? User.NO_ID : user.id(), auth.revision());
  }

  public boolean isVisible(LeasedKey leased) {
    if (seesAllLeases()) {
      return true;
    }
    return leased.key().key().isEmpty()
        ? isOwn(leased.holder())
        : mayRead(KeyBounds.single(leased.key().key()));
  }

  boolean mayRead(KeyBounds keys) {
    return access.readRefusal(caller, keys) == null;
  }

  boolean seesAllLeases() {
    return !access.isOn() || access.isAdmin(caller);
  }

  /** No key is empty, so a permission for all keys starts at the zero byte. */
  boolean seesAllKeys() {
    return mayRead(new KeyBounds(ByteArray.EMPTY.successor(), null));
  }

  /** Returns the user whose leases alone are visible; {@link User#NO_ID} if all are, or none. */
  long onlyOwner() {
    User user = caller.userIn(access.auth());
    return user == null || seesAllLeases() ? User.NO_ID : user.id();
  }

  /** Returns whether a lease is the caller's own, and not that of a former user of its name. */
  public boolean isOwn(Holder holder) {
    User user = caller.userIn(access.auth());
    return user != null && holder.userId() != User.NO_ID && holder.userId() == user.id();
  }
}
