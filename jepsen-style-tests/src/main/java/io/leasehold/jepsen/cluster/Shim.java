package io.leasehold.jepsen.cluster;

import io.leasehold.jepsen.cluster.ControlPage.Field;
import io.leasehold.jepsen.cluster.FaultCluster.MemberClocks;
import io.leasehold.jepsen.cluster.FaultCluster.Syncs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Controls the fault injection library preloaded into one member. Outlives the member's processes.
 */
public final class Shim implements MemberClocks, Syncs, AutoCloseable {
  /** EIO, on every system that this runs on. */
  private static final int DEVICE_ERROR = 5;

  private final Path library;
  private final Path data;
  private final ControlPage page;

  /**
   * @param data the member's data directory, which need not exist yet
   */
  public Shim(Path library, Path data, Path pageFile) {
    this.library = library;
    this.data = data;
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
    return List.of("JEPSEN_PAGE=" + page.file(), "JEPSEN_DATA=" + data);
  }

  @Override
  public void move(long seconds) {
    page.set(Field.WALL_OFFSET_SECONDS, seconds);
  }

  @Override
  public long readsMoved() {
    return page.get(Field.WALL_READS_MOVED);
  }

  @Override
  public void holdBack(Duration longer) {
    page.set(Field.SUSPENDED_NANOS, page.get(Field.SUSPENDED_NANOS) + longer.toNanos());
  }

  @Override
  public long readsHeldBack() {
    return page.get(Field.READS_HELD_BACK);
  }

  @Override
  public void delay(Duration length) {
    page.set(Field.SYNC_DELAY_MICROS, TimeUnit.NANOSECONDS.toMicros(length.toNanos()));
  }

  @Override
  public void refuse() {
    page.set(Field.SYNC_ERROR, DEVICE_ERROR);
  }

  @Override
  public void heal() {
    page.set(Field.SYNC_DELAY_MICROS, 0);
    page.set(Field.SYNC_ERROR, 0);
  }

  @Override
  public long delayed() {
    return page.get(Field.SYNCS_DELAYED);
  }

  @Override
  public long refused() {
    return page.get(Field.SYNCS_REFUSED);
  }

  @Override
  public void close() {
    page.close();
  }
}
