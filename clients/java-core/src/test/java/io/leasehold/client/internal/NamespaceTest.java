package io.leasehold.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.Bytes;
import io.leasehold.client.Condition;
import io.leasehold.client.KeyChange;
import io.leasehold.client.KeyEntry;
import io.leasehold.client.KeyRange;
import io.leasehold.client.Operation.Delete;
import io.leasehold.client.Operation.Put;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.OperationResult.Deleted;
import io.leasehold.client.OperationResult.Found;
import io.leasehold.client.Txn;
import io.leasehold.client.TxnResult;
import java.util.List;
import org.junit.jupiter.api.Test;

final class NamespaceTest {
  private static final KeyEntry THERE =
      new KeyEntry(Bytes.of("team/a"), Bytes.of("team/"), 3, 4, 2, 7);
  private static final KeyEntry HERE = new KeyEntry(Bytes.of("a"), Bytes.of("team/"), 3, 4, 2, 7);

  private final Namespace namespace = new Namespace(Bytes.of("team/"));

  private KeyRange inside(KeyRange range) {
    return namespace.inside(range);
  }

  @Test
  void rangesStayWithinThePrefix() {
    assertThat(inside(KeyRange.of(Bytes.of("a")))).isEqualTo(KeyRange.of(Bytes.of("team/a")));
    assertThat(inside(KeyRange.prefix(Bytes.of("a"))))
        .isEqualTo(KeyRange.prefix(Bytes.of("team/a")));
    Bytes end = Bytes.of("team0");
    assertThat(inside(KeyRange.prefix(Bytes.empty())).end()).isEqualTo(end);
    Bytes highest = Bytes.copyOf(new byte[] {(byte) 0xff});
    assertThat(inside(KeyRange.prefix(highest)).end()).isEqualTo(end);
    assertThat(inside(KeyRange.prefix(Bytes.empty())).from())
        .isGreaterThan(Bytes.of("team/"))
        .isLessThan(Bytes.of("team/a"));
  }

  @Test
  void allOfATransactionIsTranslated() {
    Read read = Read.of(KeyRange.of(Bytes.of("a"))).limit(2).createdBefore(9).serializable();
    Txn txn =
        Txn.when(Condition.valueIs(Bytes.of("a"), Bytes.of("v")))
            .then(new Put(Bytes.of("a"), Bytes.of("w"), 7), read)
            .otherwise(new Delete(KeyRange.of(Bytes.of("b"))))
            .repeatable();
    Read readThere =
        Read.of(KeyRange.of(Bytes.of("team/a"))).limit(2).createdBefore(9).serializable();
    assertThat(namespace.inside(txn))
        .isEqualTo(
            Txn.when(Condition.valueIs(Bytes.of("team/a"), Bytes.of("v")))
                .then(new Put(Bytes.of("team/a"), Bytes.of("w"), 7), readThere)
                .otherwise(new Delete(KeyRange.of(Bytes.of("team/b"))))
                .repeatable());
  }

  @Test
  void returnedKeysHaveNoPrefix() {
    TxnResult there =
        new TxnResult(true, 9, List.of(new Found(List.of(THERE), 1, 9), new Deleted(1)));
    assertThat(namespace.outside(there))
        .isEqualTo(new TxnResult(true, 9, List.of(new Found(List.of(HERE), 1, 9), new Deleted(1))));
    KeyChange changed = new KeyChange(KeyChange.Kind.PUT, THERE);
    assertThat(namespace.outside(changed)).isEqualTo(new KeyChange(KeyChange.Kind.PUT, HERE));
  }
}
