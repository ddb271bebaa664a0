package io.leasehold.core.key;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class AnswerEstimateTest {
  private static final int BYTES = 10_000;
  private static final KeyBounds ALL = KeyBounds.prefix(ByteArray.utf8("k"));
  private static final TxnOp LIST = new TxnOp.Range(RangeQuery.all(ALL));

  private final MemoryKeyStore store = new MemoryKeyStore();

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
    assertThat(AnswerEstimate.of(store, otherwise, BYTES)).isEqualTo(BYTES);
    assertThat(AnswerEstimate.of(store, Transaction.of(LIST), BYTES)).isGreaterThan(BYTES);
  }

  @Test
  void sortingByValueCountsTheValues() {
    storeValue();
    Transaction sorted = Transaction.of(firstKeyBy(RangeQuery.SortTarget.VALUE));
    assertThat(AnswerEstimate.of(store, sorted, BYTES)).isGreaterThan(BYTES);
  }

  @Test
  void ownValueCountsForEachRead() {
    Transaction txn = new Transaction(List.of(), List.of(put(BYTES), LIST, LIST), List.of());
    assertThat(AnswerEstimate.of(store, txn, Long.MAX_VALUE)).isEqualTo(3 * BYTES);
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
}
