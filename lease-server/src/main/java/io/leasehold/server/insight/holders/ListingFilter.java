package io.leasehold.server.insight.holders;

import io.leasehold.api.v1.HoldKind;
import io.leasehold.api.v1.HoldsRequest;
import io.leasehold.core.key.ByteArray;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;

/** Selects the leased keys that a listing asks for and that its user may see. One thread. */
record ListingFilter(HoldsRequest request, Visibility visibility, Predicate<ByteArray> leftOut) {
  boolean accepts(KeyRole role, LeasedKey leased) {
    return isWanted(role.kind()) && isWanted(role.name()) && isCounted(role, leased);
  }

  /** Returns whether a key counts in the totals. */
  boolean isCounted(KeyRole role, LeasedKey leased) {
    return visibility.isVisible(leased) && !leftOut.test(role.name());
  }

  /** Judges a role that was derived without the key's value, so that a lock may be an election. */
  boolean mayAccept(KeyRole role) {
    return (isWanted(role.kind()) || (role.kind() == HoldKind.LOCK && isWanted(HoldKind.ELECTION)))
        && isWanted(role.name());
  }

  private boolean isWanted(HoldKind kind) {
    return (request.getKind() == HoldKind.HOLD_KIND_UNSPECIFIED || request.getKind() == kind)
        && (request.getKindsCount() == 0 || request.getKindsList().contains(kind));
  }

  private boolean isWanted(ByteArray name) {
    return request.getContains().isEmpty()
        || new String(name.array(), StandardCharsets.UTF_8).contains(request.getContains());
  }
}
