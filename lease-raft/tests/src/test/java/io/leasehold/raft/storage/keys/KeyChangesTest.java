package io.leasehold.raft.storage.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.VersionedKeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class KeyChangesTest {
  private static final int MANY = 200_000;
  private static final long REVISION = 2;

  /** Each count has to do without the changes of other keys: otherwise this takes minutes. */
  @Test
  @Timeout(60)
  void countingIsNotSlowedByChangesOfOtherKeys() {
    List<KeyEvent> puts = new ArrayList<>();
    for (int i = 0; i < MANY; i++) {
      ByteArray key = ByteArray.utf8(String.format(Locale.ROOT, "changed/%06d", i));
      puts.add(
          new KeyEvent.Put(new VersionedKeyValue(key, ByteArray.EMPTY, REVISION, REVISION, 1, 0)));
    }
    KeyChanges changes = new KeyChanges();
    changes.write(REVISION, puts);
    KeyBounds others = KeyBounds.prefix(ByteArray.utf8("others/"));
    long difference = 0;
    for (int i = 0; i < MANY; i++) {
      difference += changes.difference(others);
    }
    assertThat(difference).isZero();
    assertThat(changes.difference(KeyBounds.prefix(ByteArray.utf8("changed/")))).isEqualTo(MANY);
  }
}
