package io.leasehold.server.quota;

import io.leasehold.raft.EngineMetric;
import io.leasehold.raft.ReplicaMaintenance;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.server.config.SpaceSettings;
import io.leasehold.server.route.RequestRouter;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces this member's storage quota: rejects writes that do not fit, and raises a cluster-wide
 * alarm when full. The alarm clears when space is available again, or when an operator clears it.
 *
 * <p>The size is measured twice a second and after defragmentation; writes admitted since then are
 * added. Any thread; measuring runs on the executor or the defragmenting thread.
 */
public final class SpaceQuota {
  private static final Logger LOG = LoggerFactory.getLogger(SpaceQuota.class);
  private static final long LOOK_MILLIS = 500;

  /** Fraction of the quota that must be free before the alarm clears, to avoid flapping. */
  private static final int FREE_PART = 8;

  private final long quotaBytes;
  private final boolean endsAlarm;
  private final ReplicaMaintenance maintenance;
  private final NoSpaceAlarm alarm;
  private final IdleSnapshots idleSnapshots;
  private final ScheduledExecutorService executor;
  private final LongAdder letThroughBytes = new LongAdder();
  private volatile long stateBytes;

  public SpaceQuota(
      long memberId,
      SpaceSettings settings,
      ReplicatedState state,
      ReplicaMaintenance maintenance,
      RequestRouter router,
      ScheduledExecutorService executor) {
    this.quotaBytes = settings.quotaBytes();
    // Without automatic compaction an operator ends the alarm, as in etcd.
    this.endsAlarm = !settings.historyRetention().isOff();
    this.maintenance = maintenance;
    this.alarm =
        new NoSpaceAlarm(
            memberId,
            endsAlarm
                ? "delete keys, or raise --quota-backend-bytes"
                : "compact, defragment, then run \"leasectl alarm disarm\"",
            state,
            router);
    this.idleSnapshots = new IdleSnapshots(maintenance, router);
    this.executor = executor;
  }

  /** Starts to watch the size. Call once. */
  public void start() {
    var unused =
        executor.scheduleWithFixedDelay(this::check, 0, LOOK_MILLIS, TimeUnit.MILLISECONDS);
  }

  /**
   * Treats an alarm that is raised now as one that this member raised before its start. Called once
   * this member has caught up with what was committed by then.
   */
  public void caughtUp() {
    alarm.adopt();
  }

  public long quotaBytes() {
    return quotaBytes;
  }

  /** Returns the size for which history is freed: the quota, or half of a smaller disk. */
  public long capacityBytes() {
    return Math.min(quotaBytes, maintenance.diskBytes() / 2);
  }

  /** Returns whether the disk lacks space, and the state takes over a quarter of it. */
  public boolean fillsDisk() {
    return maintenance.lacksDiskSpace() && stateBytes > maintenance.diskBytes() / 4;
  }

  /** Returns the last measured size of the state, plus writes admitted since. */
  public long usedBytes() {
    return stateBytes + letThroughBytes.sum();
  }

  /** Estimates the size after defragmentation: clients compare it with the total size. */
  public long bytesInUse(long stateBytes) {
    return Math.min(
        stateBytes,
        maintenance.metric(EngineMetric.ROCKSDB_LIVE_DATA_BYTES)
            + maintenance.metric(EngineMetric.ROCKSDB_MEMTABLE_BYTES));
  }

  /**
   * Returns whether any member's NOSPACE alarm is raised and this member also uses too much space:
   * it would soon raise its own once writes resume.
   */
  public boolean isExceeded() {
    return !hasRoom() && alarm.isRaisedAnywhere();
  }

  /** Returns whether this member's own alarm is raised, and not by a client. */
  public boolean hasOwnAlarm() {
    return alarm.isOwn();
  }

  /** Returns whether enough space is free to need no alarm. */
  public boolean hasRoom() {
    return stateBytes <= quotaBytes - quotaBytes / FREE_PART;
  }

  /** Admits a request, or reports that it does not fit; the alarm is then raised soon. */
  public boolean takes(int bytes) {
    if (quotaBytes == Long.MAX_VALUE) {
      return true;
    }
    if (usedBytes() + bytes <= quotaBytes) {
      letThroughBytes.add(bytes);
      return true;
    }
    alarm.raise(stateBytes, quotaBytes);
    return false;
  }

  /**
   * Measures the size. Call after shrinking the state and before reporting that, so that the next
   * request is not checked against the old size. Blocks on engine statistics.
   */
  public synchronized void check() {
    try {
      ReplicaMaintenance.Status status = maintenance.status();
      idleSnapshots.check(status);
      stateBytes = status.stateBytes();
      letThroughBytes.reset();
      alarm.observe();
      if (stateBytes > quotaBytes) {
        alarm.raise(stateBytes, quotaBytes);
      } else if (endsAlarm && stateBytes > 0 && hasRoom()) { // 0 is the size of a closed state
        alarm.end(stateBytes, quotaBytes);
      }
    } catch (RuntimeException e) {
      LOG.warn("cannot determine the size of the state: {}", e.toString());
    }
  }
}
