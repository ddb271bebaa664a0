package io.leasehold.bolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the metadata of a bbolt file.
 *
 * @param root page of the root bucket
 * @param pages how many pages the file has, at least
 * @param transaction ID of the transaction that wrote the metadata
 */
record Meta(int pageBytes, long root, long pages, long transaction) {
  private static final int PAGE_BYTES_AT = 8;
  private static final int ROOT_AT = 16;
  private static final int PAGES_AT = 40;
  private static final int TRANSACTION_AT = 48;
  private static final int CHECKSUM_AT = 56;

  private static final int PAGE_BYTES_MIN = 1024;
  private static final int PAGE_BYTES_MAX = 16 << 20;

  /** Reads both copies, and returns the newest valid one. */
  static Meta read(Source source) throws IOException {
    Meta first = readAt(source, 0);
    Meta second = null;
    for (int pageBytes = PAGE_BYTES_MIN;
        pageBytes <= PAGE_BYTES_MAX && second == null;
        pageBytes *= 2) {
      if (first == null || first.pageBytes == pageBytes) {
        second = readAt(source, pageBytes);
      }
    }
    Meta newest = first;
    if (newest == null || (second != null && second.transaction > newest.transaction)) {
      newest = second;
    }
    if (newest == null) {
      throw new BoltException("the file is not a bbolt database, or its beginning is damaged");
    }
    return newest;
  }

  private static @Nullable Meta readAt(Source source, long position) throws IOException {
    int bytes = BoltFormat.PAGE_HEADER_BYTES + BoltFormat.META_BYTES;
    if (position + bytes > source.size()) {
      return null;
    }
    ByteBuffer page = BoltFormat.buffer(bytes);
    source.read(page, position);
    page.position(BoltFormat.PAGE_HEADER_BYTES);
    ByteBuffer meta = page.slice().order(page.order());
    int pageBytes = meta.getInt(PAGE_BYTES_AT);
    boolean isWhole =
        meta.getInt(0) == BoltFormat.MAGIC
            && meta.getInt(Integer.BYTES) == BoltFormat.VERSION
            && meta.getLong(CHECKSUM_AT) == BoltFormat.checksum(meta)
            && pageBytes >= PAGE_BYTES_MIN
            && pageBytes <= PAGE_BYTES_MAX;
    return isWhole
        ? new Meta(
            pageBytes, meta.getLong(ROOT_AT), meta.getLong(PAGES_AT), meta.getLong(TRANSACTION_AT))
        : null;
  }
}
