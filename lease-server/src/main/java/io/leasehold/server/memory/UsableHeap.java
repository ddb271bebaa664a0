package io.leasehold.server.memory;

/**
 * Gives the heap size from which a member derives how many large values it handles at once.
 *
 * <p>Only half of a small heap counts. The member itself takes about 20 MiB, and each stage of a
 * request holds a few copies of one value however low its limit is.
 */
public final class UsableHeap {
  private static final long SMALL_HEAP_BYTES = 128 << 20;

  private UsableHeap() {}

  public static long bytes() {
    long heap = Runtime.getRuntime().maxMemory();
    return heap < SMALL_HEAP_BYTES ? heap / 2 : heap;
  }
}
