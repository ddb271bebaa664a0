package io.leasehold.bolt;

import io.leasehold.bolt.PageWriter.BranchElement;
import io.leasehold.bolt.PageWriter.LeafElement;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Writes the B+ tree of one bucket from sorted entries: each page as soon as it is full. Keeps two
 * pages of each level in memory. Used by one thread.
 */
final class TreeWriter {
  private final PageWriter pages;
  private final List<Level> levels = new ArrayList<>();
  private List<LeafElement> leaf = new ArrayList<>();
  private int leafBytes = BoltFormat.PAGE_HEADER_BYTES;
  private byte[] lastKey = {};

  /**
   * The branch pages above the leaves, or above another level.
   *
   * <p>The last page but one is held back until another is full: bbolt fails when it deletes from a
   * child that has no sibling, so a last page with one child is joined with the page before it.
   */
  private static final class Level {
    private List<BranchElement> before = List.of();
    private List<BranchElement> current = new ArrayList<>();
    private int currentBytes = BoltFormat.PAGE_HEADER_BYTES;
  }

  TreeWriter(PageWriter pages) {
    this.pages = pages;
  }

  /** Adds an entry, whose key comes after those of all others. */
  void add(int flags, byte[] key, byte[] value) throws IOException {
    if (key.length == 0 || key.length > BoltFormat.KEY_BYTES_MAX) {
      throw new IllegalArgumentException("a key of " + key.length + " bytes");
    }
    if (Arrays.compareUnsigned(lastKey, key) >= 0) {
      throw new IllegalArgumentException("keys are not in ascending order");
    }
    lastKey = key;
    LeafElement entry = new LeafElement(flags, key, value);
    if (!leaf.isEmpty() && leafBytes + (long) entry.bytes() > PageWriter.PAGE_BYTES) {
      writeLeaf();
    }
    leaf.add(entry);
    leafBytes += entry.bytes();
  }

  private void writeLeaf() throws IOException {
    addChild(0, new BranchElement(leaf.get(0).key(), pages.writeLeaf(leaf)));
    leaf = new ArrayList<>();
    leafBytes = BoltFormat.PAGE_HEADER_BYTES;
  }

  private void addChild(int height, BranchElement child) throws IOException {
    if (height == levels.size()) {
      levels.add(new Level());
    }
    Level level = levels.get(height);
    boolean isFull = level.currentBytes + child.bytes() > PageWriter.PAGE_BYTES;
    if (isFull && level.current.size() > 1) {
      if (!level.before.isEmpty()) {
        writeBranch(height, level.before);
      }
      level.before = level.current;
      level.current = new ArrayList<>();
      level.currentBytes = BoltFormat.PAGE_HEADER_BYTES;
    }
    level.current.add(child);
    level.currentBytes += child.bytes();
  }

  private void writeBranch(int height, List<BranchElement> children) throws IOException {
    addChild(height + 1, new BranchElement(children.get(0).key(), pages.writeBranch(children)));
  }

  /** Writes what is left; returns the root page, or {@link BoltFormat#INLINE} without entries. */
  long finish() throws IOException {
    if (leaf.isEmpty()) {
      return BoltFormat.INLINE;
    }
    writeLeaf();
    for (int height = 0; ; height++) {
      Level level = levels.get(height);
      if (level.before.isEmpty() && level.current.size() == 1) {
        return level.current.get(0).page();
      }
      if (!level.before.isEmpty() && level.current.size() == 1) {
        level.before.addAll(level.current);
        level.current = List.of();
      }
      if (!level.before.isEmpty()) {
        writeBranch(height, level.before);
      }
      if (!level.current.isEmpty()) {
        writeBranch(height, level.current);
      }
    }
  }
}
