package io.leasehold.server.insight.holders;

import io.leasehold.api.v1.HoldKind;
import io.leasehold.api.v1.HoldsRequest;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyReadTransaction;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Selects the leased keys that a listing asks for and that its user may see. One thread. */
final class ListingFilter {
  private final Visibility visibility;
  private final Predicate<ByteArray> leftOut;
  private final String contains;
  private final Set<HoldKind> kinds = EnumSet.allOf(HoldKind.class);

  ListingFilter(KeyReadTransaction view, Visibility visibility, HoldsRequest request) {
    this.visibility = visibility;
    this.leftOut =
        request.getWithoutPartitions() ? new PartitionNames(view, visibility) : name -> false;
    this.contains = request.getContains();
    if (request.getKind() != HoldKind.HOLD_KIND_UNSPECIFIED) {
      kinds.retainAll(List.of(request.getKind()));
    }
    if (request.getKindsCount() > 0) {
      kinds.retainAll(request.getKindsList());
    }
  }

  Visibility visibility() {
    return visibility;
  }

  /** Returns whether the listing asks for all names. */
  boolean isOpen() {
    return contains.isEmpty() && kinds.size() == HoldKind.values().length;
  }

  boolean accepts(LeasedKey leased) {
    return mayAccept(leased.role())
        && visibility.isVisible(leased)
        && !leftOut.test(leased.role().name());
  }

  /** Accepts all keys of a queue or none: a key of another kind may be the holder's. */
  boolean mayAccept(KeyRole role) {
    return (role.isRival() ? wantsQueues() : wants(HoldKind.SERVICE))
        && (contains.isEmpty()
            || new String(role.name().array(), StandardCharsets.UTF_8).contains(contains));
  }

  /** Judges a queue or service once all its keys are counted. */
  boolean accepts(NameTally tally) {
    return kinds.stream().anyMatch(tally::has);
  }

  boolean wants(HoldKind kind) {
    return kinds.contains(kind);
  }

  private boolean wantsQueues() {
    return kinds.size() > (wants(HoldKind.SERVICE) ? 1 : 0);
  }
}
