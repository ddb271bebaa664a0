package io.leasehold.server.insight.holders;

import io.leasehold.api.v1.HoldKind;
import io.leasehold.api.v1.HoldsResponse;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;

/** Counts the locks, elections and services, for the console's first page. One thread. */
final class NameTotals {
  private final Map<KeyRole, NameTally> tallies = new HashMap<>();
  private boolean isPartial;

  void add(KeyRole role, LeasedKey leased) {
    if (tallies.size() < NameTally.NAMES_MAX || tallies.containsKey(role)) {
      tallies.computeIfAbsent(role, any -> new NameTally()).add(role, leased);
    } else {
      isPartial = true;
    }
  }

  void addTo(HoldsResponse.Builder response) {
    Map<HoldKind, HoldsResponse.Total.Builder> totals = new EnumMap<>(HoldKind.class);
    tallies.forEach(
        (role, tally) -> {
          HoldsResponse.Total.Builder total =
              totals.computeIfAbsent(role.kind(), HoldsResponse.Total.newBuilder()::setKind);
          total
              .setNames(total.getNames() + 1)
              .setHolds(total.getHolds() + tally.keys())
              .setContended(total.getContended() + Math.min(1, tally.contenders()));
        });
    totals.values().forEach(response::addTotals);
    response.setIsPartial(response.getIsPartial() || isPartial);
  }
}
