package io.leasehold.core.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class GoDurationTest {
  @ParameterizedTest
  @CsvSource({"5ns,0.000005", "5us,0.005", "5µs,0.005", "5MS,5", ".5s,500", "1h30m,5400000"})
  void partsAreAdded(String text, BigDecimal millis) {
    assertThat(GoDuration.millis(text).orElseThrow()).isEqualByComparingTo(millis);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "5", "s", "-1s", "1d", "1h30"})
  void otherTextIsNoDuration(String text) {
    assertThat(GoDuration.millis(text)).isEmpty();
  }
}
