package io.leasehold.core.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

class RestoreMarkerTest {
  private static final long SAVED_MILLIS = 1_700_000_000_000L;

  @Test
  void revisionRisesWithTheAgeOfTheBackup() {
    RestoreMarker restoration = new RestoreMarker(SAVED_MILLIS, 0);
    assertThat(restoration.revisionAfter(500, SAVED_MILLIS)).isEqualTo(500 + 1_000_100_000L);
    assertThat(restoration.revisionAfter(500, SAVED_MILLIS + 9_500))
        .isEqualTo(500 + 1_001_000_000L);
  }

  @Test
  void revisionIsBumpedEvenIfTheClockIsBehind() {
    assertThat(new RestoreMarker(SAVED_MILLIS, 0).revisionAfter(500, 0))
        .isGreaterThan(1_000_000_500);
  }

  @Test
  void explicitRevisionBumpOverridesTheDefault() {
    assertThat(new RestoreMarker(SAVED_MILLIS, 7).revisionAfter(500, SAVED_MILLIS * 2))
        .isEqualTo(507);
  }

  @Test
  void negativeTimeOrBumpIsRejected() {
    assertThatIllegalArgumentException().isThrownBy(() -> new RestoreMarker(-1, 0));
    assertThatIllegalArgumentException().isThrownBy(() -> new RestoreMarker(0, -1));
  }
}
