package io.leasehold.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.Bytes;
import io.leasehold.client.KeyChange;
import io.leasehold.client.KeyEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests that a snapshot follows its changes, and converts only the keys that have changed. */
final class PrefixSnapshotTest {
  private final List<KeyEntry> converted = new ArrayList<>();
  private final PrefixSnapshot<KeyEntry> empty =
      PrefixSnapshot.empty(
          entry -> {
            converted.add(entry);
            return entry;
          });

  private static KeyEntry entry(int key, long revision) {
    return new KeyEntry(Bytes.of("%04d".formatted(key)), Bytes.empty(), 1, revision, 1, 0);
  }

  @Test
  void lookupsConvertNothingAndAChangeOrANewReadOnlyWhatDiffers() {
    List<KeyEntry> all = IntStream.range(0, 1_000).mapToObj(key -> entry(key, 1)).toList();
    PrefixSnapshot<KeyEntry> first = empty.replacedBy(all);
    converted.clear();

    PrefixSnapshot<KeyEntry> changed =
        first.with(List.of(new KeyChange(KeyChange.Kind.PUT, entry(500, 2))));
    assertThat(changed.get(Bytes.of("0500"))).contains(entry(500, 2));
    assertThat(changed.replacedBy(all).values()).isEqualTo(all);
    assertThat(converted).containsExactly(entry(500, 2), entry(500, 1));
  }

  @Test
  void randomBatchesOfChangesGiveWhatASortedMapGives() {
    Random random = new Random(111);
    Map<Bytes, KeyEntry> expected = new TreeMap<>();
    PrefixSnapshot<KeyEntry> snapshot = empty;
    for (int revision = 1; revision < 500; revision++) {
      List<KeyChange> changes = new ArrayList<>();
      for (int key : random.ints(1 + random.nextInt(6), 0, 12).toArray()) {
        KeyEntry entry = entry(key, revision);
        boolean isPut = random.nextBoolean();
        changes.add(new KeyChange(isPut ? KeyChange.Kind.PUT : KeyChange.Kind.DELETE, entry));
        expected.compute(entry.key(), (same, before) -> isPut ? entry : null);
      }
      snapshot = snapshot.with(changes);
      assertThat(snapshot.values()).containsExactlyElementsOf(expected.values());
      Bytes key = Bytes.of("0005");
      assertThat(snapshot.get(key)).isEqualTo(Optional.ofNullable(expected.get(key)));
    }
  }
}
