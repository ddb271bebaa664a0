package io.leasehold.client.internal;

import io.leasehold.client.Bytes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks the registrations that keep each key of a client, and refuses other writes of those keys.
 * Of several registrations of one key, only the newest may write it. Any thread.
 */
public final class KeptKeys {
  /** Represents one registration. */
  public interface Keeper {
    /** Notes that all newer registrations of the key are closed. Must not block. */
    void becameNewest();
  }

  /** The newest first. */
  private final Map<Bytes, Deque<Keeper>> keepers = new HashMap<>();

  public synchronized void add(Bytes key, Keeper keeper) {
    keepers.computeIfAbsent(key, first -> new ArrayDeque<>(1)).push(keeper);
  }

  public void remove(Bytes key, Keeper keeper) {
    successorAfterRemoval(key, keeper).ifPresent(Keeper::becameNewest);
  }

  private synchronized Optional<Keeper> successorAfterRemoval(Bytes key, Keeper keeper) {
    Deque<Keeper> all = keepers.get(key);
    if (all == null) {
      return Optional.empty();
    }
    boolean wasNewest = isNewest(key, keeper);
    all.remove(keeper);
    if (all.isEmpty()) {
      keepers.remove(key);
    }
    return wasNewest ? Optional.ofNullable(all.peek()) : Optional.empty();
  }

  public synchronized boolean isNewest(Bytes key, Keeper keeper) {
    Deque<Keeper> all = keepers.get(key);
    return all != null && keeper.equals(all.peek());
  }

  public synchronized void requireNotKept(Bytes key) {
    if (keepers.containsKey(key)) {
      throw new IllegalArgumentException(
          "this client keeps the key "
              + key
              + ", and a put would take it off its lease; use Registration.update");
    }
  }
}
