package io.leasehold.raft.state;

import io.leasehold.core.key.KeyEvent;
import java.io.IOException;

/**
 * Reads the whole replicated state as of one point in time, for a backup or a restore. Each method
 * may be called again and returns the same data. Used by one thread.
 */
public interface StateSource {

  /**
   * Identifies the state's cluster and its position in history.
   *
   * @param clusterId the ID that follows from the token and the members of the cluster
   * @param servedClusterId the ID that its clients saw, which differs after a restore
   * @param revision of the key space
   * @param keysHash of everything that was ever written to it; 0 if that is not known
   * @param clusterVersion the version that a member has to understand to read the records
   */
  record Summary(
      long clusterId, long servedClusterId, long revision, long keysHash, int clusterVersion) {
    /** Describes the state of a cluster that was never restored. */
    public Summary(long clusterId, long revision, long keysHash, int clusterVersion) {
      this(clusterId, clusterId, revision, keysHash, clusterVersion);
    }
  }

  Summary summary();

  /**
   * Visits the records of leases, members, alarms and all other non-key data: as they are stored,
   * and in order.
   */
  void forEachRecord(RecordVisitor visitor) throws IOException;

  /**
   * Visits changes of keys in order of revisions, enough to rebuild the keys: at least the last
   * change of each live key.
   */
  void forEachChange(ChangeVisitor visitor) throws IOException;

  /** Returns whether {@link #forEachChange} may visit several changes of one key. */
  default boolean hasHistory() {
    return true;
  }

  /** Receives a state record. */
  @FunctionalInterface
  interface RecordVisitor {
    void record(byte[] key, byte[] value) throws IOException;
  }

  /** Receives a key change. */
  @FunctionalInterface
  interface ChangeVisitor {
    void change(KeyEvent event) throws IOException;
  }
}
