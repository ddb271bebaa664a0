package io.leasehold.core.state;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.QueueRule;
import io.leasehold.core.state.LockNote.EarlierPlace;
import java.util.Comparator;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds the notes of {@link EarlierHolders} by their lock and token. Apply thread. */
final class EarlierPlaces {
  private static final Comparator<EarlierPlace> IN_ORDER =
      Comparator.comparing(EarlierPlace::name).thenComparingLong(EarlierPlace::token);

  private final TreeMap<EarlierPlace, Integer> permitsTaken = new TreeMap<>(IN_ORDER);

  /** The places that hold whatever the number of permits is. */
  private final TreeSet<EarlierPlace> holders = new TreeSet<>(IN_ORDER);

  void add(EarlierPlace place) {
    permitsTaken.put(place, place.permitsTaken());
    if (place.permitsTaken() == 0) {
      holders.add(place);
    }
  }

  void remove(EarlierPlace place) {
    permitsTaken.remove(place);
    holders.remove(place);
  }

  void clear() {
    permitsTaken.clear();
    holders.clear();
  }

  boolean held(QueueRule rule, long token) {
    Integer taken = permitsTaken.get(new EarlierPlace(rule.name(), token, 0));
    return taken != null && taken < rule.permits();
  }

  boolean hasHolderAfter(ByteArray name, long token) {
    EarlierPlace next = holders.higher(new EarlierPlace(name, token, 0));
    return next != null && next.name().equals(name);
  }
}
