package io.leasehold.client.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.Bytes;
import io.leasehold.client.KeyEntry;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

final class LockKeyTest {
  @ParameterizedTest
  @CsvFileSource(files = "../../tests/lock-keys.tsv", delimiter = '\t')
  void onlyTheKeysOfALockCompeteForIt(
      String key, long lease, long version, String value, String kind, String isInDoubt) {
    KeyEntry entry =
        new KeyEntry(Bytes.of(key), Bytes.of(value.equals("-") ? "" : value), 2, 9, version, lease);

    Optional<LockKey> found = LockKey.of(Bytes.of("x"), entry);

    assertThat(found.map(one -> one.mode().name()).orElse("none")).isEqualTo(kind);
    assertThat(found.filter(LockKey::isInDoubt).isPresent()).isEqualTo(isInDoubt.equals("yes"));
  }
}
