package io.leasehold.core.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WordsTest {

  @Test
  void onlyOneIsSingular() {
    assertThat(Words.count(1, "key")).isEqualTo("1 key");
    assertThat(Words.count(0, "key")).isEqualTo("0 keys");
    assertThat(Words.count(1200, "entry", "entries")).isEqualTo("1,200 entries");
  }

  @ParameterizedTest
  @CsvSource({
    "999,999 ms",
    "1000,1.0 s",
    "119900,119.9 s",
    "120000,2 min",
    "7199999,119 min",
    "7200000,2 h"
  })
  void durationUsesTheUnitThatFits(long millis, String text) {
    assertThat(Words.duration(millis)).isEqualTo(text);
  }

  @Test
  void listJoinsItsLastItemWithAnd() {
    assertThat(Words.list(List.of())).isEmpty();
    assertThat(Words.list(List.of("a"))).isEqualTo("a");
    assertThat(Words.list(List.of("a", "b", "c"))).isEqualTo("a, b and c");
  }

  @Test
  void shorteningSplitsNoCharacter() {
    assertThat(Words.shortened("abc", 3)).isEqualTo("abc");
    assertThat(Words.shortened("abcd", 3)).isEqualTo("ab…");
    assertThat(Words.shortened("a" + Character.toString(0x1f512) + "b", 3)).isEqualTo("a…");
  }
}
