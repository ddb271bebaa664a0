package io.leasehold.raft.jraft.snapshot;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.raft.Exceptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks this leader's own snapshot when a follower reports that it is damaged, and transfers
 * leadership if it is.
 *
 * <p>The follower is healthy, and gets its snapshot from the next leader. This member keeps voting:
 * its log is not affected, and without it the cluster might have no majority. Any thread.
 */
public final class SnapshotAudit implements Replicator.ReplicatorStateListener {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotAudit.class);

  private final MemberSnapshotStorage storage;
  private final Executor executor;
  private final Runnable transferLeadership;
  private final AtomicBoolean isInProgress = new AtomicBoolean();
  private volatile int damagedFiles;

  /** The snapshot that was checked last. Used by one audit at a time. */
  private volatile long auditedIndex;

  /**
   * @param executor reads the whole snapshot
   * @param transferLeadership starts a transfer to any other member
   */
  public SnapshotAudit(
      MemberSnapshotStorage storage, Executor executor, Runnable transferLeadership) {
    this.storage = storage;
    this.executor = executor;
    this.transferLeadership = transferLeadership;
  }

  /** Returns how many files of the last snapshot that was checked are damaged. */
  public int damagedFiles() {
    return damagedFiles;
  }

  @Override
  public void onError(PeerId follower, Status status) {
    if (status.getCode() != ResumingCopier.DAMAGED || !isInProgress.compareAndSet(false, true)) {
      return;
    }
    LOG.warn("follower {} cannot use the snapshot: {}", follower, status.getErrorMsg());
    try {
      executor.execute(this::audit);
    } catch (RejectedExecutionException e) {
      isInProgress.set(false); // this member stops
    }
  }

  private void audit() {
    try {
      long index = storage.getLastSnapshotIndex();
      if (index != auditedIndex) {
        damagedFiles = check();
        auditedIndex = index;
      }
      if (damagedFiles > 0) {
        transferLeadership.run();
      }
    } catch (IOException | RuntimeException e) {
      LOG.error("the snapshot cannot be checked: {}", e.toString());
      transferLeadership.run();
    } finally {
      isInProgress.set(false);
    }
  }

  private int check() throws IOException {
    SnapshotReader reader = storage.open();
    if (reader == null) {
      throw new IOException("it cannot be opened");
    }
    List<Path> damaged = new ArrayList<>();
    try (reader) {
      for (String name : new TreeSet<>(reader.listFiles())) {
        Path file = Path.of(reader.getPath(), name);
        String expected = ((LocalFileMeta) reader.getFileMeta(name)).getChecksum();
        if (!FileChecksum.of(file).equals(expected)) {
          damaged.add(file);
        }
      }
      if (damaged.isEmpty() && !isReadable(Path.of(reader.getPath()))) {
        return 1;
      }
    }
    if (damaged.isEmpty()) {
      LOG.warn(
          "this member's snapshot is intact; the follower's copy may have been damaged in transit or on its disk");
    } else {
      LOG.error(
          "{}: damaged on this member's disk (damaged files in the snapshot: {}); transferring leadership. Check the disk, and replace this member",
          damaged.get(0),
          damaged.size());
    }
    return damaged.size();
  }

  /** Returns whether the files were intact when their checksums were taken. */
  private boolean isReadable(Path snapshot) {
    try {
      storage.check(snapshot);
      return true;
    } catch (StateStoreException e) {
      LOG.error(
          "the state is damaged on this member's disk: {}; transferring leadership. Check the disk, and replace this member",
          Exceptions.message(e));
      return false;
    }
  }

  @Override
  public void onCreated(PeerId follower) {}

  @Override
  public void onDestroyed(PeerId follower) {}
}
