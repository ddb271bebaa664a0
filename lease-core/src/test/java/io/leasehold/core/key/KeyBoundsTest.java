package io.leasehold.core.key;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class KeyBoundsTest {

  @Test
  void rangesOverlapIfTheyShareAKey() {
    List<ByteArray> keys =
        List.of(ByteArray.utf8("a"), ByteArray.utf8("b"), ByteArray.utf8("c"), ByteArray.utf8("d"));
    List<KeyBounds> ranges = new ArrayList<>();
    for (ByteArray first : keys) {
      ranges.add(new KeyBounds(first, null));
      keys.forEach(end -> ranges.add(new KeyBounds(first, end)));
    }
    for (KeyBounds one : ranges) {
      for (KeyBounds other : ranges) {
        assertThat(one.overlaps(other))
            .as("%s and %s", one, other)
            .isEqualTo(keys.stream().anyMatch(key -> one.contains(key) && other.contains(key)));
      }
    }
  }
}
