package io.leasehold.bench.wide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.leasehold.bench.wide.CellException.Reason;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("tools")
final class ProcessDriverTest {
  private static final String SCRIPT =
      """
      while read -r feature _; do
        case $feature in
          put) echo missing put ;;
          lease) exit 1 ;;
          election) ;;
          get) echo ready ;;
          *) echo unsupported ;;
        esac
      done
      """;

  @ParameterizedTest
  @CsvSource({"PUT, NO_CALL", "LEASE, FAILED", "ELECTION, TOO_SLOW"})
  void nextFeatureRunsAfterOneHasEnded(Feature feature, Reason reason) throws Exception {
    try (Driver driver =
        new ProcessDriver(List.of("sh", "-c", SCRIPT), Duration.ZERO, Duration.ofSeconds(2))) {
      assertThatExceptionOfType(CellException.class)
          .isThrownBy(() -> driver.begin(feature, 1))
          .extracting(CellException::reason)
          .isEqualTo(reason);
      assertThat(driver.begin(Feature.GET, 1)).isTrue();
    }
  }
}
