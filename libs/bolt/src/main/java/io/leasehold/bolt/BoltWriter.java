package io.leasehold.bolt;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Writes a bbolt file to a stream, in bounded memory and without a temporary file. All entries are
 * read twice: first for the size of the file. Used by one thread.
 */
public final class BoltWriter {
  private final List<Bucket> buckets;
  private final Extent extent;

  /** The page of the root bucket, and the number of pages in the file. */
  private record Extent(long root, long pages) {}

  /**
   * Reads all entries and computes the file's length.
   *
   * @param buckets with distinct names, in any order
   */
  public BoltWriter(List<Bucket> buckets) throws IOException {
    this.buckets = new ArrayList<>(buckets);
    // The names are ASCII, so this is byte order.
    this.buckets.sort(Comparator.comparing(Bucket::name));
    this.extent = writePages(new PageWriter(null));
  }

  /** Returns the length of the file, a multiple of 4096. */
  public long bytes() {
    return extent.pages() * PageWriter.PAGE_BYTES;
  }

  /**
   * Reads all entries again, and writes the file.
   *
   * @throws IllegalStateException if the entries differ from the first pass
   */
  public void writeTo(OutputStream out) throws IOException {
    PageWriter pages = new PageWriter(out);
    pages.writeBegin(extent.root(), extent.pages());
    Extent written = writePages(pages);
    if (!written.equals(extent)) {
      throw new IllegalStateException("the entries have changed between two readings");
    }
  }

  private Extent writePages(PageWriter pages) throws IOException {
    TreeWriter root = new TreeWriter(pages);
    for (Bucket bucket : buckets) {
      TreeWriter tree = new TreeWriter(pages);
      bucket.entries().forEach((key, value) -> tree.add(0, key, value));
      root.add(
          BoltFormat.BUCKET_ELEMENT,
          bucket.name().getBytes(StandardCharsets.US_ASCII),
          PageWriter.bucket(tree.finish()));
    }
    long rootPage = root.finish();
    return new Extent(
        rootPage == BoltFormat.INLINE ? pages.writeLeaf(List.of()) : rootPage, pages.pages());
  }
}
