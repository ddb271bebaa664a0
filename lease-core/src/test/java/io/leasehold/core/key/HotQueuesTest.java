package io.leasehold.core.key;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HotQueuesTest {
  private final MemoryKeyStore store = new MemoryKeyStore();

  /** With the smaller sizes, the queues keep outgrowing the memory and fitting into it again. */
  @ParameterizedTest
  @ValueSource(longs = {4, 300, 1500, 8000, HotQueues.BYTES})
  void queuesOfAnyLengthAdmitAsTheStoreAndTellTheirObservers(long bytesMax) {
    HotQueues queues = new HotQueues(store, bytesMax);
    KeySpace keys = new KeySpace(store, lease -> true, (lease, key) -> {}, following(queues), 2);
    Random random = new Random(bytesMax);
    QueueRule observed = rule("a");
    AtomicBoolean isTold = new AtomicBoolean();
    Runnable observer = () -> isTold.set(true);
    for (int step = 0; step < 3000; step++) {
      queues.toObserve(observed).observe(observer);
      long before = older(observed, Long.MAX_VALUE);
      isTold.set(false);

      QueueRule rule = rule(List.of("a", "a/b", "c").get(random.nextInt(3)));
      long lease = 1L + random.nextInt(6);
      ByteArray key = rule.key(lease, random.nextInt(6));
      boolean isGrowing = step / 500 % 2 == 0;
      keys.entryBegins();
      if (random.nextInt(isGrowing ? 60 : 6) == 0) {
        keys.leaseEnded(lease);
      } else if (random.nextInt(4) < (isGrowing ? 3 : 1)) {
        keys.transact(Transaction.of(new TxnOp.Put(key, key, lease, false, false, false)));
      } else {
        keys.transact(Transaction.of(new TxnOp.DeleteRange(KeyBounds.single(key), false)));
      }

      assertThat(isTold.get() || older(observed, Long.MAX_VALUE) >= before).isTrue();
      long token = keys.revision() + 1 - random.nextInt(100);
      assertThat(queues.admits(rule, token)).isEqualTo(older(rule, token) < rule.permits());
      assertThat(queues.get(key, keys.revision()))
          .isEqualTo(store.pending().get(key, keys.revision()));
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {4, 1500, 8000, HotQueues.BYTES})
  void oneQueueOfAnyLengthCountsOnlyTheKeysOfLocks(long bytesMax) {
    HotQueues queues = new HotQueues(store, bytesMax);
    queues.startOver(Rivalry.ONE_QUEUE);
    KeySpace keys = new KeySpace(store, lease -> true, (lease, key) -> {}, following(queues), 2);
    Random random = new Random(bytesMax);
    Map<ByteArray, QueueRule.Mode> locks = new HashMap<>();
    for (int step = 0; step < 3000; step++) {
      QueueRule rule = anyRuleOfA(random);
      long lease = 1L + random.nextInt(2);
      boolean isLock = random.nextInt(4) > 0;
      ByteArray key = isLock ? rule.key(lease, 0) : rule.key(lease, 0).plus("-own");
      keys.entryBegins();
      locks.remove(key);
      if (random.nextInt(4) > 0) {
        keys.transact(Transaction.of(new TxnOp.DeleteRange(KeyBounds.single(key), false)));
      } else if (random.nextInt(8) == 0) {
        keys.transact(Transaction.of(new TxnOp.Put(key, key, 0, false, false, false)));
      } else {
        keys.transact(Transaction.of(new TxnOp.Put(key, key, lease, false, false, false)));
        locks.compute(key, (any, former) -> isLock ? rule.mode() : null);
      }

      QueueRule asked = anyRuleOfA(random);
      long token = keys.revision() + 1 - random.nextInt(10);
      List<QueueRule.Mode> older =
          locks.keySet().stream()
              .filter(one -> store.pending().get(one, keys.revision()).createRevision() < token)
              .map(locks::get)
              .toList();
      int shares = asked.mode() == QueueRule.Mode.READ ? Integer.MAX_VALUE : asked.permits();
      assertThat(queues.admits(asked, token))
          .as("%s behind %s", asked, older)
          .isEqualTo(older.size() < shares && older.stream().allMatch(asked.mode()::equals));
      assertThat(queues.get(key, keys.revision()))
          .isEqualTo(store.pending().get(key, keys.revision()));
    }
  }

  private static QueueRule anyRuleOfA(Random random) {
    QueueRule.Mode mode = List.of(QueueRule.Mode.values()).get(random.nextInt(4));
    return new QueueRule(ByteArray.utf8("a"), mode, mode == QueueRule.Mode.PERMIT ? 2 : 1);
  }

  private static QueueRule rule(String name) {
    return new QueueRule(ByteArray.utf8(name), QueueRule.Mode.PERMIT, 3);
  }

  private long older(QueueRule rule, long token) {
    ByteArray prefix = rule.prefix();
    long[] count = {0};
    store
        .pending()
        .forEach(
            KeyBounds.prefix(prefix),
            store.pending().revision(),
            one -> {
              boolean isNested = one.key().array()[prefix.length()] == 'b';
              count[0] += !isNested && one.createRevision() < token ? 1 : 0;
              return true;
            });
    return count[0];
  }

  private static KeyListener following(HotQueues queues) {
    return new KeyListener() {
      @Override
      public void changed(long revision, List<KeyEvent> events) {
        queues.changed(events);
      }

      @Override
      public void deletedAttached(long revision, long leaseId) {
        queues.deletedAttached(leaseId);
      }

      @Override
      public void compacted(long revision) {}
    };
  }

  @ParameterizedTest
  @ValueSource(longs = {4, HotQueues.BYTES})
  void queueIsReadInOrderWhetherOrNotItFitsInMemory(long bytesMax) {
    HotQueues queues = new HotQueues(store, bytesMax);
    KeySpace keys = new KeySpace(store, lease -> true, (lease, key) -> {}, following(queues), 2);
    List<ByteArray> byAge =
        List.of(ByteArray.utf8("a/3"), ByteArray.utf8("a/1"), ByteArray.utf8("a/2"));
    ByteArray prefix = ByteArray.utf8("a/");
    keys.entryBegins();
    for (ByteArray key : byAge) {
      keys.transact(Transaction.of(new TxnOp.Put(key, key, 1, false, false, false)));
    }
    assertThat(queues.oldest(rule("a"), 2))
        .extracting(VersionedKeyValue::key)
        .isEqualTo(byAge.subList(0, 2));
    assertThat(queues.get(byAge.get(2), keys.revision() - 1)).isNull();

    queues
        .toObserve(new QueueRule(ByteArray.utf8("a"), QueueRule.Mode.NESTED, 1))
        .observe(() -> {});
    List<ByteArray> visited = new ArrayList<>();
    queues.forEachWithoutValue(
        KeyBounds.prefix(prefix),
        keys.revision(),
        one -> {
          visited.add(one.key());
          return false;
        });
    assertThat(visited).containsExactly(ByteArray.utf8("a/1"));
  }

  @Test
  void queuesWithTheSameHashAreDistinct() {
    HotQueues queues = new HotQueues(store, HotQueues.BYTES);
    assertThat(queues.toObserve(rule("Aa"))).isNotSameAs(queues.toObserve(rule("BB")));
  }

  @Test
  void keyThatIsCreatedAgainLosesItsPlace() {
    ByteArray key = ByteArray.utf8("a/1");
    KeyQueue queue = new KeyQueue(ByteArray.utf8("a"), Rivalry.ONE_QUEUE);
    queue.put(new VersionedKeyValue(key, key, 2, 2, 1, 1));
    AtomicBoolean isNotified = new AtomicBoolean();
    queue.observe(() -> isNotified.set(true));
    queue.put(new VersionedKeyValue(key, key, 5, 5, 1, 1));
    assertThat(isNotified).isTrue();
    assertThat(queue.admits(rule("a"), 4)).isTrue();
  }

  @Test
  void observerGetsAQueueThatWasTooLongForOtherReaders() {
    HotQueues queues = new HotQueues(store, 1000);
    ByteArray key = ByteArray.utf8("a/1");
    store.write(2, List.of(new KeyEvent.Put(new VersionedKeyValue(key, key, 2, 2, 1, 0))));
    assertThat(queues.oldest(rule("a"), 1)).hasSize(1);
    assertThat(queues.toObserve(rule("a")).get(key)).isNotNull();
  }
}
