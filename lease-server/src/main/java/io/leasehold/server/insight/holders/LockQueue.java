package io.leasehold.server.insight.holders;

import io.leasehold.api.v1.Hold;
import io.leasehold.api.v1.HoldKind;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.key.LockKey;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.core.state.LockNotes;
import io.leasehold.raft.ReplicatedState;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Separates the holders of a lock from its waiters. Immutable.
 *
 * @param keys with their states: the holders and then the waiters, each in the order of their
 *     tokens
 * @param blocked the first waiter that waits for a key outside the queue
 */
record LockQueue(List<LeasedKey> keys, @Nullable Blocked blocked) {
  /** Maximum waiters for which it is checked whether they also wait for a key outside the queue. */
  private static final int CHECKED_MAX = 100;

  /** A waiter, and the key outside its queue that it waits for. */
  record Blocked(LeasedKey waiter, ForeignKeys.Key by, boolean isRecipe) {}

  /**
   * Finds the state of each rival.
   *
   * @param rivals the oldest keys of a queue, in the order of their tokens
   */
  static LockQueue of(
      KeyReadTransaction view,
      ReplicatedState replica,
      List<LeasedKey> rivals,
      ForeignKeys foreign) {
    WaitRule rule = WaitRule.of(replica.clusterVersion());
    LockNotes notes = replica.locks().notes();
    Predicate<LeasedKey> isRecipe = rival -> waitsByRecipe(view, rival);
    List<LeasedKey> holders = new ArrayList<>();
    List<LeasedKey> waiters = new ArrayList<>();
    Set<LockKey.Kind> older = EnumSet.noneOf(LockKey.Kind.class);
    Blocked blocked = null;
    // Keys that held together when the cluster's version rose keep holding, and all others wait.
    Map<Boolean, List<LeasedKey>> byFront =
        rivals.stream()
            .collect(
                Collectors.partitioningBy(
                    rival ->
                        notes
                            .of(rival.leaseId(), rival.key().key())
                            .frontOf()
                            .equals(rival.role().name())));
    long lastOfFront = 0;
    for (LeasedKey rival : byFront.getOrDefault(true, List.of())) {
      LockKey.Kind kind = rival.role().rivalKind();
      holders.add(rival.in(WaitRule.BY_PREFIX.state(kind, older), 0));
      older.add(kind);
      lastOfFront = rival.token();
    }
    for (LeasedKey rival : byFront.getOrDefault(false, List.of())) {
      LockKey.Kind kind = rival.role().rivalKind();
      Hold.State state = rival.token() < lastOfFront ? Hold.State.WAITING : rule.state(kind, older);
      if (state == Hold.State.HOLDING
          && kind == LockKey.Kind.EXCLUSIVE
          && !older.isEmpty()
          && isRecipe.test(rival)) {
        state = Hold.State.WAITING;
      }
      boolean isChecked =
          state != Hold.State.WAITING || (blocked == null && waiters.size() < CHECKED_MAX);
      ForeignKeys.Key blocker = isChecked ? foreign.blockerOf(rival, rule, isRecipe) : null;
      if (blocker != null) {
        blocked = blocked != null ? blocked : new Blocked(rival, blocker, isRecipe.test(rival));
        boolean takesOnePermit = kind == LockKey.Kind.PERMIT && state != Hold.State.WAITING;
        state = takesOnePermit ? Hold.State.HOLDING_OR_WAITING : Hold.State.WAITING;
      }
      (state == Hold.State.WAITING ? waiters : holders).add(rival.in(state, 0));
      older.add(kind);
    }
    holders.addAll(waiters);
    return new LockQueue(holders, blocked);
  }

  /** Describes keys whose states cannot be known, because older keys may be missing. */
  static LockQueue ofSome(List<LeasedKey> rivals) {
    return new LockQueue(
        rivals.stream().map(rival -> rival.in(Hold.State.HOLDING_OR_WAITING, 0)).toList(), null);
  }

  /** The service Locks gives each key an attempt. Only a holder moves or rewrites its key. */
  static boolean waitsByRecipe(KeyReadTransaction view, LeasedKey rival) {
    ByteArray key = rival.key().key();
    if (view.attachment(rival.leaseId(), key).attempt() != 0) {
      return false;
    }
    VersionedKeyValue now = view.getWithoutValue(key, view.revision());
    return now != null && now.version() == 1;
  }

  int waiting() {
    return (int) keys.stream().filter(LeasedKey::isWaiting).count();
  }

  /** Returns the first waiter, other than a candidate on standby; null if there is none. */
  @Nullable LeasedKey firstWaiter() {
    if (!keys.isEmpty() && keys.get(0).isWaiting()) {
      return keys.get(0);
    }
    return keys.stream()
        .filter(key -> key.isWaiting() && key.role().kind() != HoldKind.ELECTION)
        .findFirst()
        .orElse(null);
  }
}
