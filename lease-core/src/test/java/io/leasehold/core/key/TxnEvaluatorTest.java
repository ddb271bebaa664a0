package io.leasehold.core.key;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.key.Comparison.Relation;
import io.leasehold.core.key.Comparison.Target;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests which data a transaction reads for the keys that it names. */
class TxnEvaluatorTest {
  private static final ByteArray KEY = ByteArray.utf8("k");
  private static final ByteArray VALUE = ByteArray.utf8("new");
  private static final long PUT = 2;

  private final VersionedKeyValue before =
      new VersionedKeyValue(KEY, ByteArray.utf8("old"), PUT, PUT, 1, 0);
  private final MemoryKeyStore store = new MemoryKeyStore();
  private final CountingView view = new CountingView();
  private int valuesRead;

  @Test
  void aPutGuardedByARevisionReadsNoValue() {
    store.write(PUT, List.of(new KeyEvent.Put(before)));
    assertThat(run(new TxnOp.Put(KEY, VALUE, 0, false, false, false)))
        .containsExactly(new TxnOpResult.Put(null));
    assertThat(valuesRead).isZero();
  }

  @Test
  void putReadsTheOldValueForPrevKvAndIgnoreValue() {
    store.write(PUT, List.of(new KeyEvent.Put(before)));
    assertThat(run(new TxnOp.Put(KEY, VALUE, 0, false, false, true)))
        .containsExactly(new TxnOpResult.Put(before));
    assertThat(valuesRead).isEqualTo(1);
    TxnEvaluator keeping = new TxnEvaluator(view, lease -> true, AnswerBudget.UNBOUNDED);
    assertThat(keeping.run(guarded(new TxnOp.Put(KEY, ByteArray.EMPTY, 0, true, false, false))))
        .isInstanceOf(TxnOutcome.Ran.class);
    assertThat(keeping.changes().events())
        .containsExactly(
            new KeyEvent.Put(new VersionedKeyValue(KEY, before.value(), PUT, PUT + 1, 2, 0)));
    assertThat(valuesRead).isEqualTo(2);
  }

  private List<TxnOpResult> run(TxnOp op) {
    TxnOutcome answer =
        new TxnEvaluator(view, lease -> true, AnswerBudget.UNBOUNDED).run(guarded(op));
    BranchResult result = ((TxnOutcome.Ran) answer).result();
    assertThat(result.succeeded()).isTrue();
    return result.results();
  }

  private static Transaction guarded(TxnOp op) {
    Comparison unchanged =
        new Comparison(KeyBounds.single(KEY), Target.MOD, Relation.EQUAL, PUT, ByteArray.EMPTY);
    return new Transaction(List.of(unchanged), List.of(op), List.of());
  }

  /** The store, which counts the values that are asked for. */
  private final class CountingView extends ForwardingKeyView {
    @Override
    protected KeyView delegate() {
      return store;
    }

    @Override
    public @Nullable VersionedKeyValue get(ByteArray key, long revision) {
      valuesRead++;
      return store.get(key, revision);
    }

    @Override
    public @Nullable VersionedKeyValue getWithoutValue(ByteArray key, long revision) {
      return store.getWithoutValue(key, revision);
    }
  }
}
