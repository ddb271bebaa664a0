package io.leasehold.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("tools")
final class SamplesTest {
  private static Samples of(Figure.Better better, double... values) {
    return new Samples(
        DoubleStream.of(values).mapToObj(value -> new Figure("a", value, better)).toList());
  }

  @Test
  void theMedianAndTheRangeHaveTwoDigits() {
    assertThat(of(Figure.Better.HIGHER, 621_907, 0.314, 99.7, 5, 1234))
        .hasToString("100 (0.31–620,000)");
  }

  @Test
  void onlyRangesThatDoNotOverlapAreWorse() {
    Figure.Better rate = Figure.Better.HIGHER;
    Figure.Better time = Figure.Better.LOWER;
    assertThat(of(rate, 1, 2).areWorseThan(of(rate, 3, 4))).isTrue();
    assertThat(of(rate, 1, 3).areWorseThan(of(rate, 2, 4))).isFalse();
    assertThat(of(time, 3, 4).areWorseThan(of(time, 1, 2))).isTrue();
    assertThat(of(time, 1, 2).areWorseThan(of(time, 3, 4))).isFalse();
  }
}
