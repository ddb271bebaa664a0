package io.leasehold.server.insight;

import io.leasehold.core.auth.RequiredPermission;
import io.leasehold.core.auth.User;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.lease.Holder;
import io.leasehold.server.auth.AccessChecker;
import io.leasehold.server.auth.Caller;
import java.util.List;

/**
 * Restricts a user's diagnostic queries to the keys that it may read and its own leases. Any
 * thread.
 */
record Visibility(AccessChecker access, Caller caller) {
  boolean isVisible(LeaseHold held) {
    if (seesAllLeases()) {
      return true;
    }
    return held.key().key().isEmpty()
        ? isOwn(held.holder())
        : mayRead(KeyBounds.single(held.key().key()));
  }

  boolean mayRead(KeyBounds keys) {
    return access.readRefusal(caller, keys) == null;
  }

  boolean seesAllLeases() {
    return !access.isOn() || isAdmin();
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

  boolean isAdmin() {
    return access.refusal(caller, List.of(RequiredPermission.Level.ADMIN)) == null;
  }

  /** Returns whether a lease is the caller's own, and not that of a former user of its name. */
  boolean isOwn(Holder holder) {
    User user = caller.userIn(access.auth());
    return user != null && holder.userId() != User.NO_ID && holder.userId() == user.id();
  }
}
