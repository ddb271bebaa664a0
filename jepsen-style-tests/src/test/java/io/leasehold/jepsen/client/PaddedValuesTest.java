package io.leasehold.jepsen.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.leasehold.jepsen.trace.Sizes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

class PaddedValuesTest {
  private static final String NAME = PaddedValues.name("v7", Sizes.VALUE_BYTES_MAX);
  private static final ByteString VALUE = PaddedValues.expand(NAME);

  @Test
  void aNameStandsForAnIncompressibleValueOfItsSize() throws IOException {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(compressed)) {
      VALUE.writeTo(out);
    }
    assertThat(VALUE.size()).isEqualTo(Sizes.VALUE_BYTES_MAX).isLessThan(compressed.size());
    assertThat(PaddedValues.shorten(VALUE)).isEqualTo(NAME);
  }

  @Test
  void aChangedOrTruncatedValueIsRecordedAsDamaged() {
    byte[] changed = VALUE.toByteArray();
    changed[700_000] ^= 1;
    assertThat(PaddedValues.shorten(ByteString.copyFrom(changed))).isEqualTo(NAME + " damaged");
    assertThat(PaddedValues.shorten(VALUE.substring(0, 1000))).isEqualTo(NAME + " damaged");
  }

  @Test
  void otherValuesStandForThemselves() {
    assertThat(PaddedValues.expand("v7").toStringUtf8()).isEqualTo("v7");
    assertThat(PaddedValues.shorten(ByteString.copyFromUtf8("v7"))).isEqualTo("v7");
  }
}
