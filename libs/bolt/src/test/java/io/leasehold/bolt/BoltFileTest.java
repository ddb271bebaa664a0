package io.leasehold.bolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BoltFileTest {
  private static final byte[] KEY = {1};
  private static final byte[] VALUE = {2};

  private static byte[] written(BoltWriter writer) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    writer.writeTo(out);
    return out.toByteArray();
  }

  private static BoltReader reader(byte[] file) throws IOException {
    return BoltReader.open(new SourceOfBytes(file));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
  void writtenBucketsRoundTrip(long seed) throws IOException {
    var buckets = RandomBuckets.of(new Random(seed));
    BoltWriter writer = new BoltWriter(RandomBuckets.toWrite(buckets));
    byte[] file = written(writer);
    assertThat(file).hasSize(Math.toIntExact(writer.bytes()));
    try (BoltReader reader = reader(file)) {
      assertThat(reader.bytes()).isEqualTo(writer.bytes());
      assertThat(reader.buckets()).containsExactlyElementsOf(buckets.keySet());
      for (String name : reader.buckets()) {
        Iterator<Map.Entry<byte[], byte[]>> expected = buckets.get(name).entrySet().iterator();
        reader.forEach(
            name,
            (key, value) -> {
              Map.Entry<byte[], byte[]> next = expected.next();
              assertThat(key).isEqualTo(next.getKey());
              assertThat(value).isEqualTo(next.getValue());
            });
        assertThat(expected.hasNext()).as("more entries in " + name).isFalse();
      }
    }
  }

  /** bbolt ends the process that deletes from a child without a sibling. */
  @Test
  void noBranchHasASingleChild() throws IOException {
    for (int count = 1; count < 70; count++) {
      int entries = count;
      // Two keys fill a page, so that the levels end in all ways.
      BoltWriter writer =
          new BoltWriter(
              List.of(
                  new Bucket(
                      "b",
                      visitor -> {
                        for (int i = 0; i < entries; i++) {
                          byte[] key = new byte[1900];
                          key[0] = (byte) (i >> 8);
                          key[1] = (byte) i;
                          visitor.entry(key, VALUE);
                        }
                      })));
      byte[] file = written(writer);
      for (int page = 0; page < file.length; page += PageWriter.PAGE_BYTES) {
        boolean isPage =
            file[page] == (byte) (page / PageWriter.PAGE_BYTES)
                && file[page + 1] == (byte) ((page / PageWriter.PAGE_BYTES) >> 8);
        if (isPage && file[page + 8] == BoltFormat.BRANCH_PAGE) {
          assertThat(file[page + 10])
              .as("children with " + count + " entries")
              .isGreaterThan((byte) 1);
        }
      }
    }
  }

  @Test
  void bucketThatIsNotThereHasNoEntries() throws IOException {
    byte[] file = written(new BoltWriter(List.of(new Bucket("b", visitor -> {}))));
    try (BoltReader reader = reader(file)) {
      reader.forEach("other", (key, value) -> assertThat(key).isNull());
      reader.forEach("b", (key, value) -> assertThat(key).isNull());
    }
  }

  @Test
  void keysOutOfOrderAreRefused() {
    Bucket twice =
        new Bucket(
            "b",
            visitor -> {
              visitor.entry(KEY, VALUE);
              visitor.entry(KEY, VALUE);
            });
    assertThatThrownBy(() -> new BoltWriter(List.of(twice)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("ascending order");
  }

  @Test
  void entriesThatChangeBetweenWritePassesAreDetected() throws IOException {
    int[] readings = {0};
    Bucket growing =
        new Bucket(
            "b",
            visitor -> {
              readings[0]++;
              visitor.entry(KEY, new byte[readings[0] * 5000]);
            });
    BoltWriter writer = new BoltWriter(List.of(growing));
    assertThatThrownBy(() -> written(writer))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("changed");
  }

  @Test
  void fileThatWasCutOffIsRefused() throws IOException {
    TreeMap<byte[], byte[]> entries = new TreeMap<>(Arrays::compareUnsigned);
    entries.put(KEY, new byte[100_000]);
    byte[] file = written(new BoltWriter(RandomBuckets.toWrite(Map.of("b", entries))));
    assertThatThrownBy(() -> reader(Arrays.copyOf(file, file.length - 1)))
        .isInstanceOf(BoltException.class)
        .hasMessageContaining("truncated");
    assertThatThrownBy(() -> reader(new byte[0]))
        .isInstanceOf(BoltException.class)
        .hasMessageContaining("not a bbolt database");
  }

  /** bbolt writes the two copies in turn: a crash leaves one of them damaged. */
  @Test
  void oneCopyOfTheMetadataIsEnough() throws IOException {
    byte[] file = written(new BoltWriter(List.of(new Bucket("b", visitor -> {}))));
    for (int copy = 0; copy < 2; copy++) {
      byte[] damaged = file.clone();
      damaged[copy * PageWriter.PAGE_BYTES + BoltFormat.PAGE_HEADER_BYTES + 20]++;
      try (BoltReader reader = reader(damaged)) {
        assertThat(reader.buckets()).containsExactly("b");
      }
    }
  }
}
