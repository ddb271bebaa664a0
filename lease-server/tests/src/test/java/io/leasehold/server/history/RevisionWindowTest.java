package io.leasehold.server.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RevisionWindowTest {
  private static final long LENGTH = 1000;

  @Test
  void noRevisionIsReturnedBeforeAFullWindow() {
    RevisionWindow window = new RevisionWindow(LENGTH);
    assertThat(window.moveTo(-500, 7)).isZero();
    assertThat(window.moveTo(499, 8)).isZero();
    assertThat(window.moveTo(500, 9)).isEqualTo(7);
  }

  @Test
  void longGapReturnsTheLastSampledRevision() {
    RevisionWindow window = new RevisionWindow(LENGTH);
    long unused = window.moveTo(0, 7);
    assertThat(window.moveTo(100 * LENGTH, 8)).isEqualTo(7);
    assertThat(window.moveTo(101 * LENGTH, 9)).isEqualTo(8);
  }

  /** What it names was the newest revision a window ago, or up to a tenth and a step before. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void neverNamesARevisionWithinTheWindow(long seed) {
    Random random = new Random(seed);
    RevisionWindow window = new RevisionWindow(LENGTH);
    TreeMap<Long, Long> revisions = new TreeMap<>();
    int stepMax = 1 + random.nextInt(300);
    long position = 0;
    for (long revision = 1; revision < 2000; revision++) {
      position += random.nextInt(stepMax);
      revisions.put(position, revision);
      long passed = window.moveTo(position, revision);
      var newest = revisions.floorEntry(position - LENGTH);
      var oldest = revisions.floorEntry(position - LENGTH - LENGTH / 10 - stepMax);
      assertThat(passed)
          .isBetween(
              oldest == null ? 0 : oldest.getValue(), newest == null ? 0 : newest.getValue());
    }
  }
}
