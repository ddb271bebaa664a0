package io.leasehold.bolt;

import io.leasehold.bolt.Bucket.EntryVisitor;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Reads a bbolt file that is not being written, treating its content as untrusted. Ignores data
 * after the last page. Used by one thread.
 *
 * <p>Any defect in the file causes a {@link BoltException}.
 */
public final class BoltReader implements Closeable {
  /** etcd has ten. */
  private static final int BUCKETS_MAX = 1000;

  private final Source source;
  private final Meta meta;
  private final Map<String, byte[]> buckets = new LinkedHashMap<>();

  private BoltReader(Source source, Meta meta) {
    this.source = source;
    this.meta = meta;
  }

  /** Opens a file, and reads the names of its buckets. */
  public static BoltReader open(Path file) throws IOException {
    return open(new Source.OfFile(FileChannel.open(file, StandardOpenOption.READ)));
  }

  static BoltReader open(Source source) throws IOException {
    try {
      Meta meta = Meta.read(source);
      if (meta.pages() < 0 || meta.pages() > source.size() / meta.pageBytes()) {
        throw new BoltException(
            "the file is truncated: it has "
                + source.size()
                + " bytes instead of "
                + Long.toUnsignedString(meta.pages())
                + " pages of "
                + meta.pageBytes()
                + " bytes");
      }
      BoltReader reader = new BoltReader(source, meta);
      new TreeReader(source, meta, true, reader::addBucket).visit(meta.root());
      return reader;
    } catch (IOException | RuntimeException e) {
      source.close();
      throw e;
    }
  }

  private void addBucket(byte[] name, byte[] value) throws BoltException {
    if (value.length < BoltFormat.BUCKET_BYTES || buckets.size() == BUCKETS_MAX) {
      throw new BoltException("the file is damaged: it has too many buckets, or one without pages");
    }
    buckets.put(new String(name, StandardCharsets.UTF_8), value);
  }

  /** Returns the length of the pages; the file may have more. */
  public long bytes() {
    return meta.pages() * meta.pageBytes();
  }

  /** Returns the names of the buckets, in order. */
  public Set<String> buckets() {
    return buckets.keySet();
  }

  /** Visits the entries of a bucket in order; none if there is no such bucket. */
  public void forEach(String bucket, EntryVisitor visitor) throws IOException {
    byte[] value = buckets.get(bucket);
    if (value == null) {
      return;
    }
    TreeReader tree = new TreeReader(source, meta, false, visitor);
    long root = ByteBuffer.wrap(value).order(ByteOrder.LITTLE_ENDIAN).getLong();
    if (root != BoltFormat.INLINE) {
      tree.visit(root);
    } else if (value.length >= BoltFormat.BUCKET_BYTES + BoltFormat.PAGE_HEADER_BYTES) {
      ByteBuffer page = BoltFormat.buffer(value.length - BoltFormat.BUCKET_BYTES);
      page.put(value, BoltFormat.BUCKET_BYTES, page.capacity());
      tree.visitInline(page);
    } else {
      throw new BoltException("the file is damaged: bucket " + bucket + " has no page");
    }
  }

  @Override
  public void close() throws IOException {
    source.close();
  }
}
