package io.leasehold.core.key;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests range deletion, which is tracked separately while it is the transaction's only change. */
class TxnChangesTest {
  private static final KeyRange DELETED = KeyRange.prefix(Bytes.utf8("d/"));
  private static final KeyRange ALL = new KeyRange(Bytes.EMPTY, null);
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
  void itIsWrittenAsAnyOther() {
    checkDeleted();
    assertThat(changes.onlyDeleted()).isEqualTo(DELETED);
    assertThat(changes.get(Bytes.utf8("d/1"), OWN)).isNull(); // looks at each key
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
    List<Bytes> recreated = new ArrayList<>();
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
    Bytes fresh = Bytes.utf8("fresh");
    changes.put(null, new VersionedKeyValue(fresh, Bytes.EMPTY, OWN, OWN, 2, 0));
    changes.put(other, new VersionedKeyValue(other.key(), Bytes.EMPTY, PUT, OWN, 2, 0));
    List<Bytes> recreated = new ArrayList<>();
    changes.forEachChange(
        (key, change) -> {
          if (change.isRecreated()) {
            recreated.add(key);
          }
        });
    assertThat(recreated).containsExactly(again.key());
  }

  @Test
  void anAnnouncementIsKnownByWhatItAnnounces() {
    TxnOp.DeleteRange deletion = new TxnOp.DeleteRange(DELETED, true);
    assertThat(Txn.announcing(deletion).announced()).isEqualTo(deletion);
    assertThat(Txn.of(deletion).announced()).isNull();
    Txn withFailure =
        new Txn(
            Txn.announcing(deletion).comparisons(),
            List.of(deletion),
            List.of(new TxnOp.DeleteRange(ALL, false)));
    assertThat(withFailure.announced()).isNull();
    KeySpace keys = new KeySpace(store, lease -> true, KeyListener.NONE);
    long hash = keys.hash();
    TxnAnswer answer = keys.transact(Txn.announcing(deletion));
    assertThat(answer).isEqualTo(new TxnAnswer.Ran(new TxnResult(false, List.of())));
    assertThat(keys.revision()).isEqualTo(PUT);
    assertThat(keys.hash()).isEqualTo(hash);
  }

  private static VersionedKeyValue keyValue(String key, long revision, long leaseId) {
    return new VersionedKeyValue(Bytes.utf8(key), Bytes.utf8("v"), revision, revision, 1, leaseId);
  }
}
