package io.leasehold.core.key;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.key.RangeQuery.SortOrder;
import io.leasehold.core.key.RangeQuery.SortTarget;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RangeQueriesTest {
  private static final KeyBounds ALL =
      KeyBounds.of(ByteArray.wrap(new byte[1]), ByteArray.wrap(new byte[1]));

  private final MemoryKeyStore store = new MemoryKeyStore();
  private final KeySpace keys = new KeySpace(store, lease -> true, KeyListener.NONE);
  private int visited;

  /** Keys whose orders by name, creation, change, version and value all differ. */
  private void fill() {
    put("p/c", "2"); // 2
    put("p/a", "3"); // 3
    put("p/d", "1"); // 4
    put("p/b", "1"); // 5
    put("p/c", "2"); // 6
    put("q", "9"); // 7
  }

  @Test
  void limitAppliesAfterSortingByCreateRevision() {
    fill();
    TxnOpResult.Range found =
        answer(query(prefix()).sort(SortTarget.CREATE, SortOrder.ASCEND).limit(1));
    assertThat(names(found)).containsExactly("p/c");
    assertThat(found.more()).isTrue();
    assertThat(found.count()).isEqualTo(4);
  }

  @Test
  void limitEqualToTheCountDoesNotSetMore() {
    fill();
    for (SortTarget target : SortTarget.values()) {
      TxnOpResult.Range found = answer(query(prefix()).sort(target, SortOrder.DESCEND).limit(4));
      assertThat(found.keyValues()).hasSize(4);
      assertThat(found.more()).as("%s", target).isFalse();
    }
    assertThat(answer(query(prefix()).limit(4)).more()).isFalse();
    assertThat(answer(query(prefix()).limit(3)).more()).isTrue();
    assertThat(answer(query(prefix()).limit(-1)).keyValues()).hasSize(4);
  }

  @Test
  void descendingSortWithMaxCreateRevisionFindsThePredecessor() {
    fill();
    TxnOpResult.Range found =
        answer(query(prefix()).sort(SortTarget.CREATE, SortOrder.DESCEND).limit(1).created(0, 4));
    assertThat(names(found)).containsExactly("p/d");
    assertThat(found.more()).isTrue();
  }

  @Test
  void revisionFiltersApplyBothBoundsAndKeepTheCount() {
    fill();
    TxnOpResult.Range modified = answer(query(prefix()).modified(4, 5));
    assertThat(names(modified)).containsExactly("p/b", "p/d");
    assertThat(modified.count()).isEqualTo(4);
    assertThat(modified.more()).isFalse();
    assertThat(names(answer(query(prefix()).created(3, 0)))).containsExactly("p/a", "p/b", "p/d");
    assertThat(names(answer(query(prefix()).modified(6, 0)))).containsExactly("p/c");
    TxnOpResult.Range limited = answer(query(prefix()).modified(4, 0).limit(1));
    assertThat(names(limited)).containsExactly("p/b");
    assertThat(limited.count()).isEqualTo(4);
    assertThat(limited.more()).isTrue();
  }

  @Test
  void sortTargetWithoutOrderSortsAscending() {
    fill();
    assertThat(sorted(SortTarget.CREATE, SortOrder.NONE))
        .containsExactly("p/c", "p/a", "p/d", "p/b");
    assertThat(sorted(SortTarget.MOD, SortOrder.NONE)).containsExactly("p/a", "p/d", "p/b", "p/c");
  }

  @Test
  void everyTargetSortsBothWaysAndTiesKeepTheOrderOfKeys() {
    fill();
    assertThat(sorted(SortTarget.KEY, SortOrder.ASCEND))
        .containsExactly("p/a", "p/b", "p/c", "p/d");
    assertThat(sorted(SortTarget.KEY, SortOrder.DESCEND))
        .containsExactly("p/d", "p/c", "p/b", "p/a");
    assertThat(sorted(SortTarget.VERSION, SortOrder.ASCEND))
        .containsExactly("p/a", "p/b", "p/d", "p/c");
    assertThat(sorted(SortTarget.VERSION, SortOrder.DESCEND))
        .containsExactly("p/c", "p/a", "p/b", "p/d");
    assertThat(sorted(SortTarget.VALUE, SortOrder.ASCEND))
        .containsExactly("p/b", "p/d", "p/c", "p/a");
    assertThat(sorted(SortTarget.VALUE, SortOrder.DESCEND))
        .containsExactly("p/a", "p/c", "p/b", "p/d");
  }

  @Test
  void sortingByValueWorksWithoutReturningValues() {
    fill();
    TxnOpResult.Range found =
        answer(query(prefix()).sort(SortTarget.VALUE, SortOrder.DESCEND).keysOnly().limit(1));
    assertThat(names(found)).containsExactly("p/a");
    assertThat(found.keyValues().get(0).value()).isEqualTo(ByteArray.EMPTY);
  }

  @Test
  void rangeEndOfZeroByteHasNoUpperBound() {
    fill();
    assertThat(names(answer(query(KeyBounds.of(b("p/d"), ByteArray.wrap(new byte[1]))))))
        .containsExactly("p/d", "q");
    assertThat(answer(query(ALL)).keyValues()).hasSize(5);
    assertThat(names(answer(query(KeyBounds.of(b("q"), ByteArray.EMPTY))))).containsExactly("q");
    assertThat(answer(query(KeyBounds.of(b("q"), b("a")))).count()).isZero();
  }

  @Test
  void futureAndCompactedRevisionsAreRejected() {
    fill();
    keys.compact(4);
    assertThat(refusal(8)).isEqualTo(KeyRefusal.FUTURE_REVISION);
    assertThat(refusal(7)).isNull();
    assertThat(refusal(4)).isNull();
    assertThat(refusal(3)).isEqualTo(KeyRefusal.COMPACTED);
    assertThat(refusal(0)).isNull();
    assertThat(refusal(-1)).isNull();
  }

  @Test
  void oldRevisionIsReadAsItWas() {
    fill();
    TxnOpResult.Range found = answer(query(prefix()).at(3));
    assertThat(names(found)).containsExactly("p/a", "p/c");
    assertThat(found.keyValues().get(1).modRevision()).isEqualTo(2);
    assertThat(answer(query(KeyBounds.single(b("p/d"))).at(3)).count()).isZero();
  }

  @Test
  void countOnlyReturnsNoKeys() {
    fill();
    assertThat(answer(query(prefix()).countOnly().limit(1)))
        .isEqualTo(new TxnOpResult.Range(List.of(), 4, false));
  }

  @Test
  void keysOnlyKeepsTheLease() {
    keys.transact(Transaction.of(new TxnOp.Put(b("k"), b("v"), 7, false, false, false)));
    assertThat(answer(query(KeyBounds.single(b("k"))).keysOnly()).keyValues())
        .containsExactly(new VersionedKeyValue(b("k"), ByteArray.EMPTY, 2, 2, 1, 7));
  }

  @Test
  void limitedRangeInKeyOrderStopsScanningEarly() {
    for (int i = 0; i < 100; i++) {
      put("k" + i, "v");
    }
    TxnOpResult.Range found =
        RangeQueries.answer(new Counting(), query(ALL).limit(3).build(), AnswerBudget.UNBOUNDED);
    assertThat(found.keyValues()).hasSize(3);
    assertThat(found.count()).isEqualTo(100);
    assertThat(visited).isEqualTo(4);
  }

  private List<String> sorted(SortTarget target, SortOrder order) {
    List<String> all = names(answer(query(prefix()).sort(target, order)));
    for (int limit = 1; limit <= all.size(); limit++) {
      assertThat(names(answer(query(prefix()).sort(target, order).limit(limit))))
          .isEqualTo(all.subList(0, limit));
    }
    return all;
  }

  private static ByteArray b(String text) {
    return ByteArray.utf8(text);
  }

  private static KeyBounds prefix() {
    return KeyBounds.prefix(b("p/"));
  }

  private void put(String key, String value) {
    keys.transact(Transaction.of(new TxnOp.Put(b(key), b(value), 0, false, false, false)));
  }

  private @Nullable KeyRefusal refusal(long revision) {
    return RangeQueries.refusal(store, query(ALL).at(revision).build());
  }

  private TxnOpResult.Range answer(Query query) {
    return RangeQueries.answer(store, query.build(), AnswerBudget.UNBOUNDED);
  }

  private static List<String> names(TxnOpResult.Range range) {
    return range.keyValues().stream().map(keyValue -> keyValue.key().toString()).toList();
  }

  private static Query query(KeyBounds range) {
    return new Query(range);
  }

  /** Builds a query from what differs from the plain one. */
  private static final class Query {
    private final KeyBounds range;
    private long revision;
    private long limit;
    private SortTarget target = SortTarget.KEY;
    private SortOrder order = SortOrder.NONE;
    private long minMod;
    private long maxMod;
    private long minCreate;
    private long maxCreate;
    private boolean keysOnly;
    private boolean countOnly;

    Query(KeyBounds range) {
      this.range = range;
    }

    Query at(long atRevision) {
      revision = atRevision;
      return this;
    }

    Query limit(long max) {
      limit = max;
      return this;
    }

    Query sort(SortTarget by, SortOrder how) {
      target = by;
      order = how;
      return this;
    }

    Query modified(long min, long max) {
      minMod = min;
      maxMod = max;
      return this;
    }

    Query created(long min, long max) {
      minCreate = min;
      maxCreate = max;
      return this;
    }

    Query keysOnly() {
      keysOnly = true;
      return this;
    }

    Query countOnly() {
      countOnly = true;
      return this;
    }

    RangeQuery build() {
      return new RangeQuery(
          range, revision, limit, target, order, minMod, maxMod, minCreate, maxCreate, keysOnly,
          countOnly);
    }
  }

  /** Counts the keys that were looked at. */
  private final class Counting extends ForwardingKeyView {
    @Override
    protected KeyView delegate() {
      return store;
    }

    @Override
    public void forEach(
        KeyBounds range, long revision, KeyView.Visitor<VersionedKeyValue> visitor) {
      store.forEach(
          range,
          revision,
          keyValue -> {
            visited++;
            return visitor.visit(keyValue);
          });
    }
  }
}
