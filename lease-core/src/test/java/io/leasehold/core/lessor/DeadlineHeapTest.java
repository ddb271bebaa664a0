package io.leasehold.core.lessor;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.lease.Lease;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DeadlineHeapTest {
  private final DeadlineHeap heap = new DeadlineHeap();

  @Test
  void behavesLikeAPriorityQueueUnderRandomOperations() {
    Random random = new Random(7);
    PriorityQueue<Long> reference = new PriorityQueue<>();
    for (int i = 0; i < 200_000; i++) {
      int dice = random.nextInt(10);
      if (reference.isEmpty() || dice < 5) {
        long key = random.nextInt(1_000_000);
        heap.push(key, lease(key));
        reference.add(key);
      } else if (dice < 8) {
        assertThat(heap.topKey()).isEqualTo(reference.remove());
        heap.pop();
      } else {
        long key = reference.remove() + random.nextInt(1000);
        heap.replaceTopKey(key);
        reference.add(key);
      }
      assertThat(heap.size()).isEqualTo(reference.size());
    }
    while (!reference.isEmpty()) {
      assertThat(heap.topKey()).isEqualTo(reference.remove());
      heap.pop();
    }
    assertThat(heap.isEmpty()).isTrue();
  }

  @Test
  void ordersBySubtractionAcrossTheWrapOfTheClock() {
    heap.push(Long.MIN_VALUE + 5, lease(2));
    heap.push(Long.MAX_VALUE - 5, lease(1));
    assertThat(heap.top().id()).isEqualTo(1);
    heap.pop();
    assertThat(heap.top().id()).isEqualTo(2);
  }

  @Test
  void bulkFillingThenRestoringOrderYieldsAscendingKeys() {
    List<Long> keys = new Random(11).longs(50_000, 0, 1L << 56).boxed().toList();
    keys.forEach(key -> heap.append(key, lease(key)));
    heap.restoreOrder();
    assertThat(drain()).isEqualTo(keys.stream().sorted().toList());
  }

  @Test
  void dropGoneRemovesEndedLeasesAndKeepsTheOrder() {
    List<Long> live = new ArrayList<>();
    Random random = new Random(13);
    for (int i = 0; i < 20_000; i++) {
      long key = random.nextInt(1_000_000);
      Lease lease = lease(key);
      lease.schedule(key, false);
      heap.push(key, lease);
      if (i % 3 == 0) {
        live.add(key);
      } else {
        lease.markGone();
      }
    }
    heap.dropGone();
    assertThat(drain()).isEqualTo(live.stream().sorted().toList());
  }

  /** Removes all entries, each of which must have its key as its lease ID, and returns the keys. */
  private List<Long> drain() {
    List<Long> keys = new ArrayList<>();
    while (!heap.isEmpty()) {
      assertThat(heap.top().id()).isEqualTo(heap.topKey());
      keys.add(heap.topKey());
      heap.pop();
    }
    return keys;
  }

  private static Lease lease(long id) {
    return new Lease(id, 1000, 0);
  }
}
