package io.leasehold.bolt;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Tests that reading a randomly corrupted file terminates, with its entries or a one-line error.
 */
final class DamagedFilesTest {
  private static final int FILES = 10;
  private static final int VERSIONS_OF_EACH = 150;

  @Test
  void damagedFilesThrowOnlyTheDedicatedException() throws IOException {
    int refused = 0;
    for (int file = 0; file < FILES; file++) {
      Random random = new Random(file);
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      new BoltWriter(RandomBuckets.toWrite(RandomBuckets.of(random))).writeTo(out);
      byte[] whole = out.toByteArray();
      for (int version = 0; version < VERSIONS_OF_EACH; version++) {
        refused += isRefused(damaged(whole, random)) ? 1 : 0;
      }
    }
    assertThat(refused).isBetween(FILES * VERSIONS_OF_EACH / 4, FILES * VERSIONS_OF_EACH - 1);
  }

  /** Changes what pages and elements begin with more often than values, which may be anything. */
  private static byte[] damaged(byte[] whole, Random random) {
    byte[] file =
        random.nextInt(10) == 0
            ? Arrays.copyOf(whole, random.nextInt(whole.length))
            : whole.clone();
    int pages = file.length / PageWriter.PAGE_BYTES;
    for (int changes = random.nextInt(4); changes >= 0 && pages > 2; changes--) {
      int page = 2 + random.nextInt(pages - 2);
      int at =
          page * PageWriter.PAGE_BYTES
              + random.nextInt(random.nextBoolean() ? 48 : PageWriter.PAGE_BYTES);
      file[at] =
          (byte) (random.nextBoolean() ? random.nextInt() : file[at] ^ (1 << random.nextInt(8)));
    }
    return file;
  }

  private static boolean isRefused(byte[] file) throws IOException {
    try (BoltReader reader = BoltReader.open(new SourceOfBytes(file))) {
      long[] entries = {0};
      for (String bucket : reader.buckets()) {
        reader.forEach(bucket, (key, value) -> entries[0]++);
      }
      return entries[0] < 0;
    } catch (BoltException e) {
      return true;
    }
  }
}
