package io.leasehold.core.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class RestoreMarkerTest {
  private static final long SAVED_MILLIS = 1_800_000_000_000L;

  @Test
  void revisionsContinueAtTheClockAndKeep14Digits() {
    assertThat(new RestoreMarker(SAVED_MILLIS, 0).revisionAfter(500, SAVED_MILLIS + 9_500))
        .isEqualTo(3_277_440_950_000L);
    long in2057 = Instant.parse("2057-01-01T00:00:00Z").toEpochMilli();
    assertThat(new RestoreMarker(SAVED_MILLIS, 0).revisionAfter(500, in2057))
        .isLessThan(100_000_000_000_000L);
  }

  @Test
  void tokensDoNotFallWhenAnOlderBackupFollowsARestoreAndARecovery() {
    RestoreMarker older = new RestoreMarker(SAVED_MILLIS, 0);
    long restored = older.revisionAfter(500, SAVED_MILLIS + 10_000);
    long recovered =
        new RestoreMarker(SAVED_MILLIS + 20_000, 0)
            .revisionAfter(restored + 1_000, SAVED_MILLIS + 25_000);

    assertThat(recovered).isGreaterThan(restored + 100_000);
    assertThat(older.revisionAfter(500, SAVED_MILLIS + 30_000)).isGreaterThan(recovered + 100_000);
  }

  @Test
  void revisionIsBumpedEvenIfTheClockIsBehind() {
    assertThat(new RestoreMarker(SAVED_MILLIS, 0).revisionAfter(500, 0)).isEqualTo(1_000_100_500);
    long ahead = 2_000_000_000_000_000L;
    assertThat(new RestoreMarker(SAVED_MILLIS, 0).revisionAfter(ahead, SAVED_MILLIS + 9_500))
        .isEqualTo(ahead + 1_001_000_000L);
  }

  @Test
  void aWrongClockKeepsTokensWithinWhatJavaScriptCounts() {
    assertThat(new RestoreMarker(SAVED_MILLIS, 0).revisionAfter(500, Long.MAX_VALUE))
        .isLessThan(1L << 53);
  }

  @Test
  void anExplicitBumpCountsOnlyAboveTheClock() {
    assertThat(new RestoreMarker(SAVED_MILLIS, 7).revisionAfter(500, SAVED_MILLIS))
        .isEqualTo(3_277_440_000_000L);
    assertThat(new RestoreMarker(SAVED_MILLIS, 7).revisionAfter(500, 0)).isEqualTo(507);
  }

  @Test
  void negativeTimeOrBumpIsRejected() {
    assertThatIllegalArgumentException().isThrownBy(() -> new RestoreMarker(-1, 0));
    assertThatIllegalArgumentException().isThrownBy(() -> new RestoreMarker(0, -1));
  }
}
