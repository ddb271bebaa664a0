package io.leasehold.jepsen.cluster;

import io.leasehold.jepsen.cluster.ControlPage.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Moves the clocks of the processes that preload the fault library, and counts what it has
 * hindered.
 */
public final class Shim implements AutoCloseable {
  private final Path library;
  private final ControlPage page;

  public Shim(Path library, Path pageFile) {
    this.library = library;
    this.page = ControlPage.make(pageFile);
  }

  Path library() {
    return library;
  }

  /** Returns the variables of a process that loads the library and shares this page. */
  public Map<String, String> preload() {
    return Map.of("LD_PRELOAD", library.toString(), "JEPSEN_PAGE", page.file().toString());
  }

  List<String> variables() {
    return List.of("JEPSEN_PAGE=" + page.file());
  }

  /** Sets the wall clock so many seconds from the true time. */
  public void move(long seconds) {
    page.set(Field.WALL_OFFSET_SECONDS, seconds);
  }

  public long readsMoved() {
    return page.get(Field.WALL_READS_MOVED);
  }

  /**
   * Sets the monotonic clock further back. Unless the member is frozen, its clock runs backwards.
   */
  public void holdBack(Duration longer) {
    page.set(Field.SUSPENDED_NANOS, page.get(Field.SUSPENDED_NANOS) + longer.toNanos());
  }

  public long readsHeldBack() {
    return page.get(Field.READS_HELD_BACK);
  }

  public long syncsHindered() {
    return page.get(Field.SYNCS_HINDERED);
  }

  @Override
  public void close() {
    page.close();
  }
}
