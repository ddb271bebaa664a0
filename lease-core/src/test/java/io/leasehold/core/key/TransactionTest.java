package io.leasehold.core.key;

import static org.assertj.core.api.Assertions.assertThat;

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
}
