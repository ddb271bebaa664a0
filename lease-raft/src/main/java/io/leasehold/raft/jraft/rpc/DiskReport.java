package io.leasehold.raft.jraft.rpc;

import io.leasehold.raft.proto.v1.RaftFrame;

/**
 * Holds what another member said about its disk in its latest response.
 *
 * @param durableIndex up to which it has both synced and applied the log
 * @param isIdle whether it is known to have had no write in progress
 * @param syncMicros how long its syncs take
 */
public record DiskReport(long durableIndex, boolean isIdle, long syncMicros) {
  static DiskReport of(RaftFrame frame) {
    return new DiskReport(frame.getDurableIndex(), frame.getDiskIdle(), frame.getSyncMicros());
  }
}
