package io.leasehold.core.key;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class AnswerEstimateTest {
  private static final int BYTES = 10_000;
  private static final KeyBounds ALL = KeyBounds.prefix(ByteArray.utf8("k"));
  private static final TxnOp LIST = new TxnOp.Range(RangeQuery.all(ALL));

  private final MemoryKeyStore store = new MemoryKeyStore();
  private long nowNanos;
  private final RangeSizeCache cache = new RangeSizeCache(() -> nowNanos);
  private int scans;

  private long estimate(Transaction txn, long bytesMax) {
    return AnswerEstimate.of(new CountingView(), txn, bytesMax, cache);
  }

  private long estimate(Transaction txn) {
    return estimate(txn, Long.MAX_VALUE);
  }

  private static Transaction putOrElseList(KeyBounds range) {
    return new Transaction(
        List.of(), List.of(put(0)), List.of(new TxnOp.Range(RangeQuery.all(range))));
  }

  private void storeKeys(int count, int bytes) {
    KeySpace keys = new KeySpace(store, lease -> false, KeyListener.NONE);
    ByteArray value = ByteArray.wrap(new byte[bytes]);
    for (int i = 0; i < count; i++) {
      keys.transact(
          Transaction.of(new TxnOp.Put(ByteArray.utf8("k" + i), value, 0, false, false, false)));
    }
  }

  private static TxnOp put(int bytes) {
    return new TxnOp.Put(ALL.first(), ByteArray.wrap(new byte[bytes]), 0, false, false, false);
  }

  private static TxnOp firstKeyBy(RangeQuery.SortTarget target) {
    return new TxnOp.Range(
        new RangeQuery(ALL, 0, 1, target, RangeQuery.SortOrder.ASCEND, 0, 0, 0, 0, true, false));
  }

  private void storeValue() {
    new KeySpace(store, lease -> false, KeyListener.NONE).transact(Transaction.of(put(BYTES)));
  }

  @Test
  void onlyTheBranchThatWouldRunIsTooLarge() {
    storeValue();
    Transaction otherwise = new Transaction(List.of(), List.of(put(0)), List.of(LIST));
    assertThat(estimate(otherwise, BYTES)).isEqualTo(BYTES);
    assertThat(estimate(Transaction.of(LIST), BYTES)).isGreaterThan(BYTES);
  }

  @Test
  void sortingByValueCountsTheValues() {
    storeValue();
    Transaction sorted = Transaction.of(firstKeyBy(RangeQuery.SortTarget.VALUE));
    assertThat(estimate(sorted, BYTES)).isGreaterThan(BYTES);
  }

  @Test
  void ownValueCountsForEachRead() {
    Transaction txn = new Transaction(List.of(), List.of(put(BYTES), LIST, LIST), List.of());
    assertThat(estimate(txn, Long.MAX_VALUE)).isEqualTo(3 * BYTES);
  }

  @Test
  void onlyTheWholeLockRecipeNeedsNoEstimate() {
    TxnOp owner = firstKeyBy(RangeQuery.SortTarget.CREATE);
    TxnOp own = new TxnOp.Range(RangeQuery.all(KeyBounds.single(ALL.first())));
    List<TxnOp> join = List.of(put(0), owner);
    assertThat(AnswerEstimate.isNeeded(new Transaction(List.of(), join, List.of(own, owner))))
        .isFalse();
    assertThat(AnswerEstimate.isNeeded(new Transaction(List.of(), join, List.of(LIST)))).isTrue();
  }

  @Test
  void listThatDoesNotRunIsReservedButScannedOnceASecond() {
    storeKeys(100, 100);
    for (int i = 0; i < 1000; i++) {
      assertThat(estimate(putOrElseList(ALL))).isGreaterThan(100 * 100);
      nowNanos += RangeSizeCache.AGE_NANOS_MAX / 1000;
    }
    assertThat(scans).isEqualTo(1);

    storeKeys(100, BYTES);
    assertThat(estimate(putOrElseList(ALL))).isGreaterThan(100 * BYTES);
    assertThat(scans).isEqualTo(2);
  }

  @Test
  void cachedSizeNeitherAdmitsNorRefusesTheBranchThatWouldRun() {
    long bytesMax = 10 * BYTES;
    storeKeys(100, 0);
    assertThat(estimate(Transaction.of(LIST), bytesMax)).isLessThan(bytesMax);
    storeKeys(100, 2000);
    assertThat(estimate(Transaction.of(LIST), bytesMax)).isGreaterThan(bytesMax);
    storeKeys(100, 0);
    assertThat(estimate(Transaction.of(LIST), bytesMax)).isLessThanOrEqualTo(bytesMax);
    assertThat(scans).isEqualTo(3);
  }

  @Test
  void smallRangeIsAlwaysMeasured() {
    assertThat(estimate(putOrElseList(ALL))).isZero();
    storeValue();
    assertThat(estimate(putOrElseList(ALL))).isGreaterThan(BYTES);
  }

  @Test
  void cacheDropsItsOldestQueryAndKeepsNoLongBounds() {
    storeKeys(100, 0);
    for (int i = 0; i <= RangeSizeCache.QUERIES_MAX; i++) {
      assertThat(scansOfListUpTo("z" + i)).isEqualTo(1);
    }
    assertThat(scansOfListUpTo("z1")).isZero();
    assertThat(scansOfListUpTo("z0")).isEqualTo(1);

    String longKey = "z".repeat(RangeSizeCache.BOUNDS_BYTES_MAX);
    assertThat(scansOfListUpTo(longKey) + scansOfListUpTo(longKey)).isEqualTo(2);
  }

  private int scansOfListUpTo(String end) {
    scans = 0;
    assertThat(estimate(putOrElseList(new KeyBounds(ALL.first(), ByteArray.utf8(end)))))
        .isPositive();
    return scans;
  }

  private final class CountingView implements RangeView {
    @Override
    public long revision() {
      return store.revision();
    }

    @Override
    public long compactedRevision() {
      return store.compactedRevision();
    }

    @Override
    public @Nullable VersionedKeyValue get(ByteArray key, long revision) {
      return store.get(key, revision);
    }

    @Override
    public void forEach(
        KeyBounds range, long revision, KeyView.Visitor<VersionedKeyValue> visitor) {
      scans++;
      store.forEach(range, revision, visitor);
    }

    @Override
    public long count(KeyBounds range, long revision) {
      scans++;
      return store.count(range, revision);
    }
  }
}
