package io.leasehold.core.key;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

final class LockKeyTest {
  @ParameterizedTest
  @CsvFileSource(files = "../tests/lock-keys.tsv", delimiter = '\t')
  void onlyTheKeysOfALockCompeteForIt(
      String key, long lease, long version, String value, String kind, String isInDoubt) {
    LockKey found =
        LockKey.of(
            ByteArray.utf8(key),
            lease,
            ByteArray.utf8(value.equals("-") ? "" : value),
            version > 1);
    LockKey.Kind inQueue = found == null ? null : found.kindIn(ByteArray.utf8("x"));

    assertThat(inQueue == null ? "none" : inQueue.name()).isEqualTo(kind);
    assertThat(inQueue != null && found.isInDoubt()).isEqualTo(isInDoubt.equals("yes"));
  }

  @Test
  void aSemaphoreWhoseNameEndsWithReadCountsItsPermits() {
    LockKey key = LockKey.of(ByteArray.utf8("x/read/4d-1"), 77, ByteArray.EMPTY, false);

    assertThat(key.kindIn(ByteArray.utf8("x/read"))).isEqualTo(LockKey.Kind.PERMIT);
    assertThat(key.kindIn(ByteArray.utf8("x/write"))).isNull();
  }
}
