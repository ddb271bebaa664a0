package io.leasehold.core.key;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.core.key.Comparison.Relation;
import io.leasehold.core.key.Comparison.Target;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class KeySpaceTest {
  private static final KeyBounds ALL = KeyBounds.prefix(ByteArray.EMPTY);

  private static final ByteArray BIG_VALUE = ByteArray.wrap(new byte[1 << 20]);
  private static final int BIG_KEYS = 40;

  private final MemoryKeyStore store = new MemoryKeyStore();
  private final Set<Long> leases = new TreeSet<>(List.of(1L, 2L));
  private final List<String> heard = new ArrayList<>();
  private final KeySpace keys = new KeySpace(store, leases::contains, new Notes());

  @Test
  void firstPutIsAtRevisionTwo() {
    put("k", "v");
    assertThat(keys.revision()).isEqualTo(2);
    assertThat(get("k")).isEqualTo(new VersionedKeyValue(b("k"), b("v"), 2, 2, 1, 0));
  }

  @Test
  void putAgainKeepsTheCreateRevisionAndRaisesTheVersion() {
    put("k", "v");
    put("other", "v");
    put("k", "w");
    assertThat(get("k")).isEqualTo(new VersionedKeyValue(b("k"), b("w"), 2, 4, 2, 0));
  }

  @Test
  void recreatedKeyStartsAsNew() {
    put("k", "v");
    put("k", "v");
    run(delete("k"));
    put("k", "v");
    assertThat(get("k")).isEqualTo(new VersionedKeyValue(b("k"), b("v"), 5, 5, 1, 0));
  }

  @Test
  void putWithAnUnknownLeaseWritesNothing() {
    assertRefused(KeyRefusal.LEASE_NOT_FOUND, put("k", "v", 9));
    assertThat(keys.revision()).isEqualTo(1);
    assertThat(get("k")).isNull();
  }

  @Test
  void keyBelongsToTheLeaseOfItsLastPut() {
    run(put("k", "v", 1));
    run(put("k", "v", 2));
    end(1);
    assertThat(get("k")).isNotNull();
    end(2);
    assertThat(get("k")).isNull();
  }

  @Test
  void putWithoutLeaseDetaches() {
    run(put("k", "v", 1));
    put("k", "v");
    assertThat(attached(1)).isEmpty();
    end(1);
    assertThat(get("k")).isNotNull();
  }

  @Test
  void deletedKeyIsDetached() {
    run(put("k", "v", 1));
    run(put("l", "v", 1));
    run(delete("k"));
    assertThat(attached(1)).containsExactly(b("l"));
  }

  @Test
  void puttingAgainWithTheSameLeaseAttachesOnce() {
    run(put("k", "v", 1));
    run(put("k", "w", 1));
    assertThat(attached(1)).containsExactly(b("k"));
  }

  @Test
  void ignoreLeaseKeepsTheLeaseAndNeedsAnExistingKey() {
    run(put("k", "v", 1));
    run(new TxnOp.Put(b("k"), b("w"), 0, false, true, false));
    assertThat(get("k")).isEqualTo(new VersionedKeyValue(b("k"), b("w"), 2, 3, 2, 1));
    assertThat(attached(1)).containsExactly(b("k"));
    assertRefused(
        KeyRefusal.KEY_NOT_FOUND, new TxnOp.Put(b("none"), b("w"), 0, false, true, false));
  }

  @Test
  void ignoreValueKeepsTheValueAndChangesTheLease() {
    run(put("k", "v", 1));
    run(new TxnOp.Put(b("k"), ByteArray.EMPTY, 2, true, false, false));
    assertThat(get("k")).isEqualTo(new VersionedKeyValue(b("k"), b("v"), 2, 3, 2, 2));
    assertThat(attached(1)).isEmpty();
    assertThat(attached(2)).containsExactly(b("k"));
    assertRefused(
        KeyRefusal.KEY_NOT_FOUND, new TxnOp.Put(b("none"), ByteArray.EMPTY, 0, true, false, false));
  }

  @Test
  void putReturnsThePreviousKeyValueIfRequested() {
    TxnOp.Put put = new TxnOp.Put(b("k"), b("v"), 1, false, false, true);
    assertThat(run(put).results()).containsExactly(new TxnOpResult.Put(null));
    assertThat(run(put).results())
        .containsExactly(new TxnOpResult.Put(new VersionedKeyValue(b("k"), b("v"), 2, 2, 1, 1)));
    assertThat(run(put("k", "v", 0)).results()).containsExactly(new TxnOpResult.Put(null));
  }

  @Test
  void comparingAMissingKeyCountsItsNumbersAsZero() {
    for (Target target : List.of(Target.CREATE, Target.MOD, Target.VERSION, Target.LEASE)) {
      assertThat(holds("none", target, Relation.EQUAL, 0)).as("%s", target).isTrue();
      assertThat(holds("none", target, Relation.GREATER, -1)).as("%s", target).isTrue();
      assertThat(holds("none", target, Relation.LESS, 1)).as("%s", target).isTrue();
      assertThat(holds("none", target, Relation.NOT_EQUAL, 0)).as("%s", target).isFalse();
    }
  }

  @Test
  void comparingTheValueOfAMissingKeyNeverHolds() {
    for (Relation relation : Relation.values()) {
      assertThat(holds(KeyBounds.single(b("none")), Target.VALUE, relation, 0, "")).isFalse();
      assertThat(holds(KeyBounds.single(b("none")), Target.VALUE, relation, 0, "v")).isFalse();
    }
  }

  @Test
  void everyKeyOfARangeMustSatisfyAComparison() {
    put("a1", "v");
    put("a2", "v");
    put("a2", "v");
    KeyBounds range = KeyBounds.prefix(b("a"));
    assertThat(holds(range, Target.VERSION, Relation.GREATER, 0, "")).isTrue();
    assertThat(holds(range, Target.VERSION, Relation.EQUAL, 1, "")).isFalse();
    assertThat(holds(range, Target.VERSION, Relation.EQUAL, 2, "")).isFalse();
    assertThat(holds(range, Target.VALUE, Relation.EQUAL, 0, "v")).isTrue();
  }

  @Test
  void rangeWithoutKeysIsComparedToZeros() {
    put("b", "v");
    KeyBounds range = KeyBounds.prefix(b("a"));
    assertThat(holds(range, Target.CREATE, Relation.EQUAL, 0, "")).isTrue();
    assertThat(holds(range, Target.VALUE, Relation.NOT_EQUAL, 0, "v")).isFalse();
    KeyBounds backwards = new KeyBounds(b("c"), b("a"));
    assertThat(holds(backwards, Target.MOD, Relation.EQUAL, 0, "")).isTrue();
  }

  @Test
  void branchThatDoesNotRunIsNotChecked() {
    Transaction txn =
        new Transaction(
            List.of(compare("none", Target.CREATE, Relation.GREATER, 0)),
            List.of(put("k", "v", 9)),
            List.of(put("k", "v", 1)));
    assertThat(transact(txn).succeeded()).isFalse();
    assertThat(get("k")).isNotNull();
  }

  @Test
  void refusedOperationUndoesTheWholeTransaction() {
    run(put("old", "v", 1));
    long hash = keys.hash();
    heard.clear();
    assertRefused(
        KeyRefusal.LEASE_NOT_FOUND,
        put("new", "v", 1),
        delete("old"),
        new TxnOp.Nested(Transaction.of(put("k", "v", 9))));
    assertThat(keys.revision()).isEqualTo(2);
    assertThat(keys.hash()).isEqualTo(hash);
    assertThat(all()).extracting(VersionedKeyValue::key).containsExactly(b("old"));
    assertThat(attached(1)).containsExactly(b("old"));
    assertThat(heard).isEmpty();
  }

  @Test
  void rangeAfterAPutSeesItAndAllWritesShareARevision() {
    put("a", "v");
    put("c", "v");
    BranchResult result =
        run(
            range(ALL),
            put("b", "v", 0),
            delete("a"),
            put("d", "v", 0),
            range(ALL),
            new TxnOp.Range(new RangeQuery(ALL, 0, 0, key(), none(), 0, 0, 0, 0, false, true)));
    assertThat(names(result.results().get(0))).containsExactly("a", "c");
    assertThat(names(result.results().get(4))).containsExactly("b", "c", "d");
    assertThat(((TxnOpResult.Range) result.results().get(5)).count()).isEqualTo(3);
    assertThat(keys.revision()).isEqualTo(4);
    assertThat(all()).extracting(VersionedKeyValue::modRevision).containsExactly(4L, 3L, 4L);
  }

  @Test
  void readingAnOldRevisionDoesNotSeeTheTransaction() {
    put("a", "v");
    BranchResult result =
        run(
            delete("a"),
            new TxnOp.Range(new RangeQuery(ALL, 2, 0, key(), none(), 0, 0, 0, 0, false, false)));
    assertThat(names(result.results().get(1))).containsExactly("a");
  }

  @Test
  void transactionThatOnlyReadsLeavesTheRevision() {
    put("a", "v");
    heard.clear();
    run(range(ALL));
    assertThat(keys.revision()).isEqualTo(2);
    assertThat(heard).isEmpty();
  }

  @Test
  void lockTransactionReturnsTheKeyThatItCreated() {
    ByteArray lock = b("lock/1");
    RangeQuery owner =
        new RangeQuery(
            KeyBounds.prefix(b("lock/")),
            0,
            1,
            RangeQuery.SortTarget.CREATE,
            RangeQuery.SortOrder.ASCEND,
            0,
            0,
            0,
            0,
            false,
            false);
    Transaction acquire =
        new Transaction(
            List.of(compare("lock/1", Target.CREATE, Relation.EQUAL, 0)),
            List.of(put("lock/1", "", 1), new TxnOp.Range(owner)),
            List.of(range(KeyBounds.single(lock)), new TxnOp.Range(owner)));
    BranchResult first = transact(acquire);
    assertThat(first.succeeded()).isTrue();
    assertThat(((TxnOpResult.Range) first.results().get(1)).keyValues())
        .containsExactly(new VersionedKeyValue(lock, ByteArray.EMPTY, 2, 2, 1, 1));
    BranchResult again = transact(acquire);
    assertThat(again.succeeded()).isFalse();
    assertThat(names(again.results().get(0))).containsExactly("lock/1");
    assertThat(keys.revision()).isEqualTo(2);
  }

  @Test
  void leaseComparisonHoldsOnlyForAttachedKeys() {
    run(put("k", "v", 1));
    put("l", "v");
    assertThat(holds("k", Target.LEASE, Relation.EQUAL, 1)).isTrue();
    assertThat(holds("l", Target.LEASE, Relation.EQUAL, 1)).isFalse();
  }

  @Test
  void everyComparisonOperatorIsEvaluatedCorrectly() {
    put("k", "m");
    put("k", "m");
    int[] orders = {1, 2, 3};
    for (int number : orders) {
      assertThat(holds("k", Target.VERSION, Relation.EQUAL, number)).isEqualTo(number == 2);
      assertThat(holds("k", Target.VERSION, Relation.NOT_EQUAL, number)).isEqualTo(number != 2);
      assertThat(holds("k", Target.VERSION, Relation.GREATER, number)).isEqualTo(number < 2);
      assertThat(holds("k", Target.VERSION, Relation.LESS, number)).isEqualTo(number > 2);
    }
    KeyBounds k = KeyBounds.single(b("k"));
    assertThat(holds(k, Target.VALUE, Relation.NOT_EQUAL, 0, "n")).isTrue();
    assertThat(holds(k, Target.VALUE, Relation.LESS, 0, "n")).isTrue();
    assertThat(holds(k, Target.VALUE, Relation.GREATER, 0, "n")).isFalse();
    assertThat(holds(k, Target.CREATE, Relation.EQUAL, 2, "")).isTrue();
    assertThat(holds(k, Target.MOD, Relation.EQUAL, 3, "")).isTrue();
  }

  @Test
  void nestedTransactionSharesTheRevision() {
    Transaction inner =
        new Transaction(
            List.of(compare("a", Target.CREATE, Relation.GREATER, 0)),
            List.of(put("then", "v", 0)),
            List.of(put("else", "v", 0), range(ALL)));
    BranchResult result = run(put("a", "v", 0), new TxnOp.Nested(inner), put("z", "v", 0));
    BranchResult nested = ((TxnOpResult.Nested) result.results().get(1)).result();
    // Comparisons look at what was there before the outer transaction.
    assertThat(nested.succeeded()).isFalse();
    assertThat(names(nested.results().get(1))).containsExactly("a", "else");
    assertThat(all()).extracting(VersionedKeyValue::modRevision).containsExactly(2L, 2L, 2L);
  }

  @Test
  void readOnlyTransactionIsAnsweredFromAView() {
    put("k", "v");
    Transaction txn =
        new Transaction(
            List.of(compare("k", Target.VERSION, Relation.EQUAL, 1)),
            List.of(range(ALL)),
            List.of());
    TxnOutcome answer = KeySpace.read(store, txn, AnswerBudget.UNBOUNDED);
    assertThat(names(((TxnOutcome.Ran) answer).result().results().get(0))).containsExactly("k");
    Transaction writing =
        Transaction.of(
            new TxnOp.Nested(new Transaction(List.of(), List.of(), List.of(delete("k")))));
    assertThatThrownBy(() -> KeySpace.read(store, writing, AnswerBudget.UNBOUNDED))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void readBeyondTheEntryBudgetIsRejected() {
    fill();
    assertRefused(KeyRefusal.TOO_LARGE, put("k", "v", 0), range(ALL), range(ALL));
    assertThat(get("k")).isNull();
    keys.entryBegins();
    assertThat(run(put("k", "v", 0), range(ALL)).results()).hasSize(2);
  }

  @Test
  void deleteWithPrevKvBeyondTheEntryBudgetIsRejected() {
    fill();
    run(new TxnOp.DeleteRange(ALL, false));
    fill();
    keys.entryBegins();
    assertRefused(
        KeyRefusal.TOO_LARGE, range(ALL), new TxnOp.DeleteRange(KeyBounds.prefix(b("big")), true));
    assertThat(all()).hasSize(BIG_KEYS);
  }

  @Test
  void ignoreValuePutsChargeTheKeptValueToTheBudget() {
    fill();
    TxnOp[] puts = new TxnOp[2 * BIG_KEYS];
    Arrays.setAll(
        puts,
        i -> new TxnOp.Put(b("big" + i % BIG_KEYS), ByteArray.EMPTY, 0, true, false, i % 2 == 0));
    assertRefused(KeyRefusal.TOO_LARGE, puts);
  }

  @Test
  void transactionsOfOneEntryShareItsBudget() {
    fill();
    run(put("k", "v", 0), range(ALL));
    assertThat(keys.bytesTaken()).isGreaterThan(EntryBudget.BYTES / 2);
    assertRefused(KeyRefusal.TOO_MUCH_AT_ONCE, put("k", "w", 0), range(ALL));
    // A rejected command uses none of the budget of later ones.
    run(put("k", "x", 0));
    keys.entryBegins();
    run(put("k", "y", 0), range(ALL));
  }

  @Test
  void revokeIsNeverRejectedByTheEntryBudget() {
    for (int i = 0; i < BIG_KEYS; i++) {
      keys.entryBegins();
      run(new TxnOp.Put(b("big" + i), BIG_VALUE, 1, false, false, false));
    }
    keys.entryBegins();
    run(put("k", "v", 0), range(ALL));
    end(1);
    assertThat(all()).hasSize(1);
    assertThat(keys.bytesTaken()).isGreaterThan(EntryBudget.BYTES / 2);
  }

  /** Writes keys that an entry may read once, but not twice. */
  private void fill() {
    for (int i = 0; i < BIG_KEYS; i++) {
      keys.entryBegins();
      run(new TxnOp.Put(b("big" + i), BIG_VALUE, 0, false, false, false));
    }
    keys.entryBegins();
  }

  @Test
  void deleteOfAMissingKeyKeepsTheRevision() {
    assertThat(run(delete("none")).results())
        .containsExactly(new TxnOpResult.DeleteRange(0, List.of()));
    assertThat(keys.revision()).isEqualTo(1);
    assertThat(heard).isEmpty();
  }

  @Test
  void deleteReturnsPreviousKeyValuesIfRequested() {
    run(put("a", "v", 1));
    put("b", "w");
    VersionedKeyValue a = get("a");
    VersionedKeyValue b = get("b");
    assertThat(run(new TxnOp.DeleteRange(ALL, true)).results())
        .containsExactly(new TxnOpResult.DeleteRange(2, List.of(a, b)));
    assertThat(keys.revision()).isEqualTo(4);
    assertThat(all()).isEmpty();
  }

  @Test
  void putWithARevokedLeaseIsRefused() {
    end(1);
    assertRefused(KeyRefusal.LEASE_NOT_FOUND, put("j", "v", 0), put("k", "v", 1));
    assertThat(all()).isEmpty();
  }

  @Test
  void transactionThatReadsACompactedOrFutureRevisionIsRejected() {
    put("k", "v");
    put("k", "w");
    put("k", "x");
    assertThat(keys.compact(3)).isNull();
    assertRefused(KeyRefusal.FUTURE_REVISION, put("k", "y", 0), rangeAt(5));
    assertRefused(KeyRefusal.COMPACTED, put("k", "y", 0), rangeAt(2));
    assertThat(names(run(rangeAt(3)).results().get(0))).containsExactly("k");
  }

  @Test
  void endOfALeaseDeletesItsKeysAtOneRevisionInOrder() {
    run(put("b", "v", 1), put("a", "v", 1), put("c", "v", 2));
    heard.clear();
    end(1);
    assertThat(keys.revision()).isEqualTo(3);
    assertThat(heard).containsExactly("3: -a -b");
    assertThat(attached(1)).isEmpty();
    assertThat(attached(2)).containsExactly(b("c"));
  }

  @Test
  void endOfALeaseWithoutKeysUsesNoRevision() {
    end(1);
    assertThat(keys.revision()).isEqualTo(1);
    assertThat(heard).isEmpty();
  }

  @Test
  void keysOfAnEndedLeaseAreReadableAtTheRevisionBefore() {
    run(put("k", "v", 1));
    end(1);
    assertThat(store.get(b("k"), 2)).isEqualTo(new VersionedKeyValue(b("k"), b("v"), 2, 2, 1, 1));
  }

  @Test
  void changesAreReportedInOperationOrder() {
    put("b", "v");
    put("d", "v");
    heard.clear();
    run(
        put("e", "v", 0),
        new TxnOp.DeleteRange(new KeyBounds(b("b"), b("e")), false),
        put("a", "v", 0));
    assertThat(heard).containsExactly("4: +e -b -d +a");
  }

  @Test
  void keyThatIsPutAndDeletedInOneTransactionNeverExisted() {
    run(put("k", "v", 1), delete("k"));
    assertThat(keys.revision()).isEqualTo(1);
    assertThat(attached(1)).isEmpty();
    assertThat(heard).isEmpty();
  }

  @Test
  void keyDeletedAndPutInOneTransactionStartsAsNew() {
    run(put("k", "v", 1));
    run(delete("k"), put("k", "w", 2));
    assertThat(get("k")).isEqualTo(new VersionedKeyValue(b("k"), b("w"), 3, 3, 1, 2));
    assertThat(attached(1)).isEmpty();
    assertThat(attached(2)).containsExactly(b("k"));
  }

  @Test
  void compactionOfACompactedOrFutureRevisionIsRejected() {
    put("k", "v");
    put("k", "w");
    assertThat(keys.compact(4)).isEqualTo(KeyRefusal.FUTURE_REVISION);
    assertThat(keys.compact(3)).isNull();
    assertThat(keys.compact(3)).isEqualTo(KeyRefusal.COMPACTED);
    assertThat(keys.compact(0)).isEqualTo(KeyRefusal.COMPACTED);
    assertThat(heard).containsExactly("2: +k", "3: +k", "compacted 3");
    assertThat(get("k")).isEqualTo(new VersionedKeyValue(b("k"), b("w"), 2, 3, 2, 0));
  }

  @Test
  void differentHistoriesHaveDifferentHashes() {
    List<Long> hashes = new ArrayList<>();
    hashes.add(hashAfter(put("k", "12345678x", 1)));
    hashes.add(hashAfter(put("k", "12345678y", 1)));
    hashes.add(hashAfter(put("k", "12345678", 1)));
    hashes.add(hashAfter(put("k", "12345678\0", 1)));
    hashes.add(hashAfter(put("k1", "2345678x", 1)));
    hashes.add(hashAfter(put("k", "12345678x", 2)));
    hashes.add(hashAfter(put("k", "12345678x", 1), put("l", "", 0)));
    hashes.add(hashAfter(put("l", "", 0), put("k", "12345678x", 1)));
    assertThat(hashes).doesNotHaveDuplicates().doesNotContain(0L);
  }

  @Test
  void compactionChangesTheHash() {
    put("k", "v");
    put("k", "v");
    long hash = keys.hash();
    keys.compact(2);
    assertThat(keys.hash()).isNotEqualTo(hash);
  }

  private static long hashAfter(TxnOp... ops) {
    KeySpace fresh = new KeySpace(new MemoryKeyStore(), lease -> true, KeyListener.NONE);
    for (TxnOp op : ops) {
      fresh.transact(Transaction.of(op));
    }
    return fresh.hash();
  }

  // What the tests say in short

  private static ByteArray b(String text) {
    return ByteArray.utf8(text);
  }

  private static RangeQuery.SortTarget key() {
    return RangeQuery.SortTarget.KEY;
  }

  private static RangeQuery.SortOrder none() {
    return RangeQuery.SortOrder.NONE;
  }

  private void put(String key, String value) {
    run(put(key, value, 0));
  }

  private static TxnOp put(String key, String value, long leaseId) {
    return new TxnOp.Put(b(key), b(value), leaseId, false, false, false);
  }

  private static TxnOp delete(String key) {
    return new TxnOp.DeleteRange(KeyBounds.single(b(key)), false);
  }

  private static TxnOp range(KeyBounds range) {
    return new TxnOp.Range(RangeQuery.all(range));
  }

  private static TxnOp rangeAt(long revision) {
    return new TxnOp.Range(
        new RangeQuery(ALL, revision, 0, key(), none(), 0, 0, 0, 0, false, false));
  }

  private static Comparison compare(String key, Target target, Relation relation, long number) {
    return new Comparison(KeyBounds.single(b(key)), target, relation, number, ByteArray.EMPTY);
  }

  private boolean holds(String key, Target target, Relation relation, long number) {
    return holds(KeyBounds.single(b(key)), target, relation, number, "");
  }

  private boolean holds(
      KeyBounds range, Target target, Relation relation, long number, String value) {
    Comparison comparison = new Comparison(range, target, relation, number, b(value));
    return transact(new Transaction(List.of(comparison), List.of(), List.of())).succeeded();
  }

  private BranchResult run(TxnOp... ops) {
    return transact(new Transaction(List.of(), Arrays.asList(ops), List.of()));
  }

  private BranchResult transact(Transaction txn) {
    TxnOutcome answer = keys.transact(txn);
    assertThat(answer).isInstanceOf(TxnOutcome.Ran.class);
    return ((TxnOutcome.Ran) answer).result();
  }

  private void assertRefused(KeyRefusal why, TxnOp... ops) {
    assertThat(keys.transact(new Transaction(List.of(), Arrays.asList(ops), List.of())))
        .isEqualTo(new TxnOutcome.Refused(why));
  }

  private void end(long leaseId) {
    leases.remove(leaseId);
    keys.leaseEnded(leaseId);
  }

  private VersionedKeyValue get(String key) {
    return store.get(b(key), store.revision());
  }

  private List<VersionedKeyValue> all() {
    List<VersionedKeyValue> all = new ArrayList<>();
    store.forEach(ALL, store.revision(), all::add);
    return all;
  }

  private List<ByteArray> attached(long leaseId) {
    List<ByteArray> attached = new ArrayList<>();
    store.forEachAttached(leaseId, attached::add);
    return attached;
  }

  private static List<String> names(TxnOpResult range) {
    return ((TxnOpResult.Range) range)
        .keyValues().stream().map(keyValue -> keyValue.key().toString()).toList();
  }

  private final class Notes implements KeyListener {
    @Override
    public void changed(long revision, List<KeyEvent> events) {
      StringBuilder note = new StringBuilder(revision + ":");
      events.forEach(
          event -> note.append(event instanceof KeyEvent.Put ? " +" : " -").append(event.key()));
      heard.add(note.toString());
    }

    @Override
    public void deletedAttached(long revision, long leaseId) {
      heard.add(revision + ": -all of " + leaseId);
    }

    @Override
    public void compacted(long revision) {
      heard.add("compacted " + revision);
    }
  }
}
