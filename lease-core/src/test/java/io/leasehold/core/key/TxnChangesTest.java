package io.leasehold.core.key;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests range deletion, which is tracked separately while it is the transaction's only change. */
class TxnChangesTest {
  private static final KeyBounds DELETED = KeyBounds.prefix(ByteArray.utf8("d/"));
  private static final KeyBounds ALL = new KeyBounds(ByteArray.EMPTY, null);
  private static final long LEASE = 7;

  /** At which all keys are put, and the one after it, of the transaction. */
  private static final long PUT = 2;

  private static final long OWN = 3;

  private final VersionedKeyValue one = keyValue("d/1", PUT, LEASE);
  private final VersionedKeyValue two = keyValue("d/2", PUT, 0);
  private final VersionedKeyValue other = keyValue("e", PUT, 0);
  private final MemoryKeyStore store = new MemoryKeyStore();
  private TxnChanges changes = new TxnChanges(store);

  @BeforeEach
  void deleteARange() {
    store.write(
        PUT, List.of(new KeyEvent.Put(one), new KeyEvent.Put(two), new KeyEvent.Put(other)));
    changes = new TxnChanges(store);
    assertThat(changes.onlyDeleted()).isNull();
    assertThat(changes.revision()).isEqualTo(PUT);
    changes.deleteAll(DELETED, List.of(one, two));
    assertThat(changes.revision()).isEqualTo(OWN);
    assertThat(changes.onlyDeleted()).isEqualTo(DELETED);
  }

  @Test
  void rangeDeletionIsTheSameAfterExpansionToSingleKeys() {
    checkDeleted();
    assertThat(changes.onlyDeleted()).isEqualTo(DELETED);
    assertThat(changes.get(ByteArray.utf8("d/1"), OWN)).isNull(); // looks at each key
    assertThat(changes.onlyDeleted()).isNull();
    checkDeleted();
  }

  private void checkDeleted() {
    assertThat(changes.events())
        .containsExactly(
            new KeyEvent.Deleted(one.key(), OWN), new KeyEvent.Deleted(two.key(), OWN));
    List<Long> leases = new ArrayList<>();
    changes.forEachChange(
        (key, change) -> {
          assertThat(change.existed()).isTrue();
          assertThat(change.now()).isNull();
          assertThat(change.isRecreated()).isFalse();
          leases.add(change.leaseBefore());
        });
    assertThat(leases).containsExactly(LEASE, 0L);
  }

  @Test
  void laterOperationsSeeTheDeletion() {
    assertThat(changes.count(ALL, OWN)).isEqualTo(1);
    assertThat(changes.count(ALL, PUT)).isEqualTo(3);
    List<VersionedKeyValue> left = new ArrayList<>();
    changes.forEachWithoutValue(ALL, OWN, left::add);
    assertThat(left).containsExactly(other);
  }

  @Test
  void aLaterChangeIsReportedAfterTheDeletion() {
    VersionedKeyValue again = keyValue("d/1", OWN, 0);
    VersionedKeyValue fresh = keyValue("a", OWN, 0);
    changes.put(null, again);
    changes.put(null, fresh);
    assertThat(changes.onlyDeleted()).isNull();
    assertThat(changes.events())
        .containsExactly(
            new KeyEvent.Put(again), new KeyEvent.Deleted(two.key(), OWN), new KeyEvent.Put(fresh));
    List<ByteArray> recreated = new ArrayList<>();
    changes.forEachChange(
        (key, change) -> {
          if (change.isRecreated()) {
            recreated.add(key);
          }
        });
    assertThat(recreated).containsExactly(again.key());
  }

  @Test
  void aKeyThatIsWrittenTwiceAfterItsDeletionIsRecreated() {
    VersionedKeyValue again = keyValue("d/1", OWN, 0);
    changes.put(null, again);
    changes.put(again, new VersionedKeyValue(again.key(), again.value(), OWN, OWN, 2, 0));
    ByteArray fresh = ByteArray.utf8("fresh");
    changes.put(null, new VersionedKeyValue(fresh, ByteArray.EMPTY, OWN, OWN, 2, 0));
    changes.put(other, new VersionedKeyValue(other.key(), ByteArray.EMPTY, PUT, OWN, 2, 0));
    List<ByteArray> recreated = new ArrayList<>();
    changes.forEachChange(
        (key, change) -> {
          if (change.isRecreated()) {
            recreated.add(key);
          }
        });
    assertThat(recreated).containsExactly(again.key());
  }

  @Test
  void announcementIsRecognizedAndChangesNothing() {
    TxnOp.DeleteRange deletion = new TxnOp.DeleteRange(DELETED, true);
    assertThat(Transaction.announcing(deletion).announced()).isEqualTo(deletion);
    assertThat(Transaction.of(deletion).announced()).isNull();
    Transaction withFailure =
        new Transaction(
            Transaction.announcing(deletion).comparisons(),
            List.of(deletion),
            List.of(new TxnOp.DeleteRange(ALL, false)));
    assertThat(withFailure.announced()).isNull();
    KeySpace keys = new KeySpace(store, lease -> true, KeyListener.NONE);
    long hash = keys.hash();
    TxnOutcome answer = keys.transact(Transaction.announcing(deletion));
    assertThat(answer).isEqualTo(new TxnOutcome.Ran(new BranchResult(false, List.of())));
    assertThat(keys.revision()).isEqualTo(PUT);
    assertThat(keys.hash()).isEqualTo(hash);
  }

  private static VersionedKeyValue keyValue(String key, long revision, long leaseId) {
    return new VersionedKeyValue(
        ByteArray.utf8(key), ByteArray.utf8("v"), revision, revision, 1, leaseId);
  }
}
