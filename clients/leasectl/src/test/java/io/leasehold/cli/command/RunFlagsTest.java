package io.leasehold.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.cli.flag.Flags;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TimeZone;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/**
 * Tests the names of runs, and with them the Java client's, by the table that all clients share.
 */
final class RunFlagsTest {
  private static String name(Instant now, List<String> words) {
    return RunFlags.read(Flags.parse(LockCommand.command().flags(), Map.of(), words), true, now)
        .name();
  }

  @ParameterizedTest
  @CsvFileSource(files = "../../tests/run-names.tsv", delimiter = '\t', nullValues = "-")
  void aRunHasTheNameOfItsScheduledTime(
      String period, String from, String zone, Instant now, String expected) {
    List<String> words = new ArrayList<>(List.of("--once-per", period));
    Optional.ofNullable(from).ifPresent(time -> words.add("--from=" + time));
    Optional.ofNullable(zone).ifPresent(id -> words.add("--zone=" + id));
    TimeZone own = TimeZone.getDefault();
    TimeZone.setDefault(TimeZone.getTimeZone(ZoneOffset.UTC));
    try {
      if (expected.equals("error")) {
        assertThatThrownBy(() -> name(now, words)).hasMessageStartingWith("invalid --");
      } else {
        assertThat(name(now, words)).isEqualTo(expected);
      }
    } finally {
      TimeZone.setDefault(own);
    }
  }

  @Test
  void aTimeWithoutAPeriodIsRefused() {
    assertThatThrownBy(() -> name(Instant.EPOCH, List.of("--once=a", "--from=23:30")))
        .hasMessageContaining("need --once-per");
  }

  @Test
  void anyTextNamesAPastTimeOrIsRefused() {
    SplittableRandom random = new SplittableRandom(1);
    String[] parts = {
      "0", "1", "30", "99999", "h", "m", "s", "S", ":", ":00", " ", "-", "week", "Mon ", "٣", "\n"
    };
    Supplier<String> text =
        () ->
            random
                .ints(random.nextInt(4), 0, parts.length)
                .mapToObj(i -> parts[i])
                .collect(Collectors.joining());
    int accepted = 0;
    for (int i = 0; i < 5000; i++) {
      Instant now = Instant.ofEpochSecond(random.nextLong(4_000_000_000L));
      List<String> words =
          i % 2 == 0
              ? List.of("--once-per=" + text.get(), "--zone=europe/berlin")
              : List.of("--once-per=day", "--from=" + text.get());
      try {
        assertThat(ZonedDateTime.parse(name(now, words)).toInstant())
            .isBetween(now.minus(Duration.ofDays(8)), now.plusSeconds(5));
        accepted++;
      } catch (CommandException e) {
        assertThat(e).hasMessageStartingWith("invalid --");
      }
    }
    assertThat(accepted).isPositive();
  }
}
