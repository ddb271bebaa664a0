package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.sim.Request.Kind;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests against a fake cluster how the keys under a prefix are grouped into locks. */
@Timeout(60)
final class HeldLocksTest {
  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster();

  /** Writes the key of a client, in whose pattern %x stands for a new lease. */
  private void join(String pattern, String client) {
    long lease = cluster.member.grant(600);
    cluster.member.put(pattern.replace("%x", Long.toHexString(lease)), client, lease);
  }

  private List<String> list(String prefix) {
    return LockHolders.list(cluster.context.keys(), prefix).stream()
        .map(
            lock ->
                String.join(
                    " ",
                    lock.name(),
                    names(lock.holders()),
                    names(lock.waiters()),
                    names(lock.permits())))
        .toList();
  }

  private static String names(List<LockHolder> holders) {
    return holders.stream().map(LockHolder::name).toList().toString();
  }

  @Test
  void onlyTheHeadOfAQueueHolds() {
    join("shared/read/%x-1", "r1");
    join("shared/read/%x-1", "r2");
    join("shared/write/%x-1", "w");
    join("shared/read/%x-1", "r3");
    join("pool/%x-1", "p1");
    join("pool/%x-1", "p2");
    join("pool/%x", "lock");
    join("pool/%x-1", "p3");
    join("job/write/%x-1", "first");
    join("job/%x", "second");
    assertThat(list(""))
        .containsExactly(
            "job [first] [second] []", "pool [] [lock, p3] [p1, p2]", "shared [r1, r2] [w, r3] []");
    assertThat(cluster.asked(Kind.READ)).isOne();
  }

  @Test
  void nestedNamesAreLocksOfTheirOwnAndOtherKeysAreNone() {
    join("orders/%x", "a");
    join("orders/read/%x-1", "reader");
    join("orders/read/%x", "b");
    join("orders/42/%x", "c");
    join("orders-old/%x", "d");
    join("orders/status", "leased");
    join("%x", "no slash");
    cluster.member.put("orders/7/4d", "");
    assertThat(list(""))
        .containsExactly(
            "orders [a] [reader] []",
            "orders-old [d] [] []",
            "orders/42 [c] [] []",
            "orders/read [b] [] []");
    assertThat(list("orders/")).containsExactly("orders/42 [c] [] []", "orders/read [b] [] []");
  }
}
