package io.leasehold.bolt;

import io.leasehold.bolt.Bucket.EntryVisitor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Visits the entries of one tree in order, and checks every page. Keeps one page of each level in
 * memory. Used once, by one thread.
 *
 * <p>Keys must ascend, so no page is visited twice, and damage cannot make the visit endless.
 */
final class TreeReader {
  /** Far more levels than any file has. */
  private static final int LEVELS_MAX = 64;

  /** A page is as large as its largest values, which are some megabytes. */
  private static final int PAGE_BYTES_MAX = 64 << 20;

  private final Source source;
  private final Meta meta;
  private final boolean isRoot;
  private final EntryVisitor visitor;
  private byte[] lastKey = {};

  /** The lower bound for the next key, from the parent page. */
  private byte[] keyMin = {};

  /**
   * @param isRoot whether the values are buckets, which only those of the root may be
   */
  TreeReader(Source source, Meta meta, boolean isRoot, EntryVisitor visitor) {
    this.source = source;
    this.meta = meta;
    this.isRoot = isRoot;
    this.visitor = visitor;
  }

  /** Visits all entries behind a root page. */
  void visit(long root) throws IOException {
    visit(root, 0);
  }

  private void visit(long id, int level) throws IOException {
    if (level == LEVELS_MAX) {
      throw damaged(id, "is on level " + level);
    }
    ByteBuffer page = page(id);
    int flags = page.getShort(Long.BYTES);
    int count = Short.toUnsignedInt(page.getShort(Long.BYTES + Short.BYTES));
    page.position(BoltFormat.PAGE_HEADER_BYTES);
    if (count == 0 && level > 0) {
      throw damaged(id, "is empty");
    }
    if (count > page.remaining() / BoltFormat.ELEMENT_BYTES) {
      throw damaged(id, "has no room for " + count + " elements");
    }
    if (flags == BoltFormat.LEAF_PAGE) {
      visitLeaf(id, page, count);
    } else if (flags == BoltFormat.BRANCH_PAGE && count > 0) {
      for (int i = 0; i < count; i++) {
        int at = page.position();
        long distance = Integer.toUnsignedLong(page.getInt());
        long keyBytes = Integer.toUnsignedLong(page.getInt());
        long child = page.getLong();
        byte[] key = bytes(id, page, at + distance, keyBytes);
        if (Arrays.compareUnsigned(key, lastKey) <= 0 || Arrays.compareUnsigned(key, keyMin) < 0) {
          throw damaged(id, "has keys out of order");
        }
        keyMin = key;
        visit(child, level + 1);
      }
    } else {
      throw damaged(id, "has the type " + flags);
    }
  }

  /** Visits the entries of the page that follows in the value of a small bucket. */
  void visitInline(ByteBuffer page) throws IOException {
    int count = Short.toUnsignedInt(page.getShort(Long.BYTES + Short.BYTES));
    page.position(BoltFormat.PAGE_HEADER_BYTES);
    if (count > page.remaining() / BoltFormat.ELEMENT_BYTES) {
      throw damaged(BoltFormat.INLINE, "has no room for " + count + " elements");
    }
    visitLeaf(BoltFormat.INLINE, page, count);
  }

  private void visitLeaf(long id, ByteBuffer page, int count) throws IOException {
    for (int i = 0; i < count; i++) {
      int at = page.position();
      int flags = page.getInt();
      long distance = Integer.toUnsignedLong(page.getInt());
      long keyBytes = Integer.toUnsignedLong(page.getInt());
      long valueBytes = Integer.toUnsignedLong(page.getInt());
      byte[] key = bytes(id, page, at + distance, keyBytes);
      byte[] value = bytes(id, page, at + distance + keyBytes, valueBytes);
      if (Arrays.compareUnsigned(key, lastKey) <= 0 || Arrays.compareUnsigned(key, keyMin) < 0) {
        throw damaged(id, "has keys out of order");
      }
      if (flags != (isRoot ? BoltFormat.BUCKET_ELEMENT : 0)) {
        throw damaged(id, "has an element of kind " + flags);
      }
      lastKey = key;
      visitor.entry(key, value);
    }
  }

  /** Reads a page and its overflow pages. */
  private ByteBuffer page(long id) throws IOException {
    if (id < 2 || id >= meta.pages()) {
      throw damaged(id, "is not in the file");
    }
    ByteBuffer header = BoltFormat.buffer(BoltFormat.PAGE_HEADER_BYTES);
    source.read(header, id * meta.pageBytes());
    long pages = 1 + Integer.toUnsignedLong(header.getInt(BoltFormat.PAGE_HEADER_BYTES - 4));
    if (header.getLong(0) != id) {
      throw damaged(id, "has the ID " + header.getLong(0));
    }
    if (pages > meta.pages() - id || pages > PAGE_BYTES_MAX / meta.pageBytes()) {
      throw damaged(id, "has a length of " + pages + " pages");
    }
    ByteBuffer page = BoltFormat.buffer((int) (pages * meta.pageBytes()));
    source.read(page, id * meta.pageBytes());
    return page;
  }

  private static byte[] bytes(long id, ByteBuffer page, long at, long length) throws BoltException {
    if (at + length > page.capacity()) {
      throw damaged(id, "has an element that ends behind it");
    }
    return BoltFormat.bytes(page, (int) at, (int) length);
  }

  private static BoltException damaged(long id, String what) {
    return new BoltException("the file is damaged: page " + Long.toUnsignedString(id) + " " + what);
  }
}
