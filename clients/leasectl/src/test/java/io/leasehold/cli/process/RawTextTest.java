package io.leasehold.cli.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class RawTextTest {
  @Test
  void anyBytesComeBackAndOnlyValidOnesCountAsUtf8() {
    // The last character's low surrogate looks like an escape.
    byte[] valid = "aé€\uFFFD\uD83D\uDC80".getBytes(UTF_8);
    Random random = new Random(1);
    for (int round = 0; round < 20_000; round++) {
      byte[] bytes = Arrays.copyOf(valid, valid.length - random.nextInt(3));
      for (int damage = random.nextInt(4); damage > 0; damage--) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      }
      ByteString expected = ByteString.copyFrom(bytes);
      assertThat(RawText.bytes(RawText.of(bytes))).isEqualTo(expected);
      assertThat(RawText.isUtf8(RawText.of(bytes))).isEqualTo(expected.isValidUtf8());
    }
  }
}
