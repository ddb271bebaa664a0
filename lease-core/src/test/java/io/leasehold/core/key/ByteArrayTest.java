package io.leasehold.core.key;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ByteArrayTest {

  @Test
  void textEscapesWhatIsNotPrintable() {
    assertThat(ByteArray.wrap(new byte[] {'a', '\\', 0x7f, 0})).hasToString("a\\x5c\\x7f\\x00");
  }

  @Test
  void keyDoesNotStartWithALongerOne() {
    assertThat(ByteArray.utf8("a").startsWith(ByteArray.utf8("ab"))).isFalse();
  }
}
