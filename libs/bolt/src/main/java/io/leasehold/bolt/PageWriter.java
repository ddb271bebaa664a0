package io.leasehold.bolt;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the pages of a bbolt file sequentially, or counts them in a dry run. Used by one thread.
 *
 * <p>The metadata come first in a file and name its last page, so a file is written twice: the
 * first time without an output.
 */
final class PageWriter {
  static final int PAGE_BYTES = 4096;

  private static final long FREE_LIST = 2;
  private static final long FIRST_PAGE = 3;

  /** An element of a leaf page. */
  static final class LeafElement {
    private final int flags;
    private final byte[] key;
    private final byte[] value;

    LeafElement(int flags, byte[] key, byte[] value) {
      this.flags = flags;
      this.key = key;
      this.value = value;
    }

    /** Returns the bytes that this takes in a page. */
    int bytes() {
      return BoltFormat.ELEMENT_BYTES + key.length + value.length;
    }

    byte[] key() {
      return key;
    }
  }

  /** An element of a branch page: a child, and the first key in it. */
  static final class BranchElement {
    private final byte[] key;
    private final long page;

    BranchElement(byte[] key, long page) {
      this.key = key;
      this.page = page;
    }

    /** Returns the bytes that this takes in a page. */
    int bytes() {
      return BoltFormat.ELEMENT_BYTES + key.length;
    }

    byte[] key() {
      return key;
    }

    long page() {
      return page;
    }
  }

  private final @Nullable OutputStream out;
  private long next = FIRST_PAGE;

  /**
   * @param out null to count the pages
   */
  PageWriter(@Nullable OutputStream out) {
    this.out = out;
  }

  /** Returns how many pages the file has so far, the first ones included. */
  long pages() {
    return next;
  }

  /** Writes the metadata, twice, and the list of free pages, which is empty. */
  void writeBegin(long root, long pages) throws IOException {
    for (int copy = 0; copy < 2; copy++) {
      ByteBuffer page = page(copy, BoltFormat.META_PAGE, 0, PAGE_BYTES);
      page.putInt(BoltFormat.MAGIC).putInt(BoltFormat.VERSION).putInt(PAGE_BYTES).putInt(0);
      page.putLong(root).putLong(0);
      page.putLong(FREE_LIST).putLong(pages).putLong(copy);
      page.putLong(BoltFormat.checksum(page.duplicate().position(BoltFormat.PAGE_HEADER_BYTES)));
      write(page);
    }
    write(page(FREE_LIST, BoltFormat.FREE_LIST_PAGE, 0, PAGE_BYTES));
  }

  /** Writes a leaf page; returns its ID. */
  long writeLeaf(List<LeafElement> entries) throws IOException {
    int bytes = BoltFormat.PAGE_HEADER_BYTES;
    for (LeafElement entry : entries) {
      bytes += entry.bytes();
    }
    long id = take(bytes);
    if (out != null) {
      ByteBuffer page = page(id, BoltFormat.LEAF_PAGE, entries.size(), bytes);
      putLeaf(page, entries);
      write(page);
    }
    return id;
  }

  private static void putLeaf(ByteBuffer page, List<LeafElement> entries) {
    int dataAt = page.position() + entries.size() * BoltFormat.ELEMENT_BYTES;
    for (LeafElement entry : entries) {
      int elementAt = page.position();
      page.putInt(entry.flags).putInt(dataAt - elementAt);
      page.putInt(entry.key.length).putInt(entry.value.length);
      page.put(dataAt, entry.key);
      page.put(dataAt + entry.key.length, entry.value);
      dataAt += entry.key.length + entry.value.length;
    }
  }

  /** Writes a branch page; returns its ID. */
  long writeBranch(List<BranchElement> children) throws IOException {
    int bytes = BoltFormat.PAGE_HEADER_BYTES;
    for (BranchElement child : children) {
      bytes += child.bytes();
    }
    long id = take(bytes);
    if (out != null) {
      ByteBuffer page = page(id, BoltFormat.BRANCH_PAGE, children.size(), bytes);
      int dataAt = page.position() + children.size() * BoltFormat.ELEMENT_BYTES;
      for (BranchElement child : children) {
        int elementAt = page.position();
        page.putInt(dataAt - elementAt).putInt(child.key.length).putLong(child.page);
        page.put(dataAt, child.key);
        dataAt += child.key.length;
      }
      write(page);
    }
    return id;
  }

  /** Returns the value that stands for a bucket. */
  static byte[] bucket(long root) {
    boolean isInline = root == BoltFormat.INLINE;
    ByteBuffer value =
        BoltFormat.buffer(BoltFormat.BUCKET_BYTES + (isInline ? BoltFormat.PAGE_HEADER_BYTES : 0));
    value.putLong(root).putLong(0);
    if (isInline) {
      value.putLong(0).putShort((short) BoltFormat.LEAF_PAGE); // a page without elements
    }
    return BoltFormat.bytes(value, 0, value.capacity());
  }

  private long take(int bytes) {
    long id = next;
    next += pagesOf(bytes);
    return id;
  }

  private static int pagesOf(int bytes) {
    return (bytes - 1) / PAGE_BYTES + 1;
  }

  /** Returns the pages with their header, positioned after it. */
  private static ByteBuffer page(long id, int flags, int elements, int bytes) {
    int pages = pagesOf(bytes);
    return BoltFormat.buffer(pages * PAGE_BYTES)
        .putLong(id)
        .putShort((short) flags)
        .putShort((short) elements)
        .putInt(pages - 1);
  }

  private void write(ByteBuffer page) throws IOException {
    if (out != null) {
      out.write(BoltFormat.bytes(page, 0, page.capacity()));
    }
  }
}
