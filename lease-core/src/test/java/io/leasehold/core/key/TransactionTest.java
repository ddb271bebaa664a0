package io.leasehold.core.key;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TransactionTest {

  @Test
  void onlyASingleDeletionIsAnnounced() {
    KeyBounds keys = KeyBounds.prefix(ByteArray.utf8("a"));
    TxnOp.DeleteRange deletion = new TxnOp.DeleteRange(keys, false);
    TxnOp read = new TxnOp.Range(RangeQuery.all(keys));
    Transaction announcement = Transaction.announcing(deletion);
    assertThat(announcement.announced()).isEqualTo(deletion);
    for (List<TxnOp> other : List.of(List.of(read), List.<TxnOp>of(deletion, read))) {
      assertThat(new Transaction(announcement.comparisons(), other, List.of()).announced())
          .isNull();
    }
  }

  @Test
  void scanOfOwnChangesStopsAtANewKey() {
    MemoryKeyStore store = new MemoryKeyStore();
    store.write(
        2,
        List.of(
            new KeyEvent.Put(
                new VersionedKeyValue(ByteArray.utf8("b"), ByteArray.EMPTY, 2, 2, 1, 0))));
    TxnEvaluator run = new TxnEvaluator(store, lease -> true, new EntryBudget());
    assertThat(
            run.run(
                Transaction.of(
                    new TxnOp.Put(ByteArray.utf8("a"), ByteArray.EMPTY, 0, false, false, false))))
        .isInstanceOf(TxnOutcome.Ran.class);
    List<ByteArray> seen = new ArrayList<>();
    run.changes()
        .forEach(
            new KeyBounds(ByteArray.utf8("a"), null),
            run.changes().revision(),
            one -> {
              seen.add(one.key());
              return false;
            });
    assertThat(seen).containsExactly(ByteArray.utf8("a"));
  }
}
