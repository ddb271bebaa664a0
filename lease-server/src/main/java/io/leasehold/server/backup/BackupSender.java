package io.leasehold.server.backup;

import io.grpc.stub.ServerCallStreamObserver;
import io.leasehold.api.etcdserverpb.SnapshotResponse;
import io.leasehold.backup.BackupWriter;
import io.leasehold.core.time.NanoClock;
import io.leasehold.raft.Exceptions;
import io.leasehold.raft.ReplicaMaintenance;
import io.leasehold.raft.state.StateCopy;
import io.leasehold.raft.time.WallClock;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.route.RequestRouter;
import java.io.IOException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves etcd's Snapshot call: streams a backup of this member's state to a client, while other
 * requests continue. Owns its threads, one for each backup in progress. Any thread may call.
 */
public final class BackupSender implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BackupSender.class);

  /** Maximum concurrent backups, since each copies the state to disk first. */
  private static final int AT_ONCE_MAX = 2;

  private static final long IDLE_SECONDS = 10;
  private static final long END_SECONDS = 5;

  private final ReplicaMaintenance maintenance;
  private final RequestRouter router;
  private final NanoClock clock;
  private final WallClock wallClock;
  private final ExecutorService threads;

  public BackupSender(
      ReplicaMaintenance maintenance,
      RequestRouter router,
      NanoClock clock,
      WallClock wallClock,
      ThreadFactory threads) {
    this.maintenance = maintenance;
    this.router = router;
    this.clock = clock;
    this.wallClock = wallClock;
    this.threads =
        new ThreadPoolExecutor(
            0, AT_ONCE_MAX, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), threads);
  }

  /**
   * Sends a backup with everything that was acknowledged before this call. Without a leader it
   * sends this member's local state. Call before the service method returns.
   */
  public void send(ServerCallStreamObserver<SnapshotResponse> client) {
    BackupStream stream = new BackupStream(client, clock);
    router.readBarrier(
        () -> start(stream),
        why -> {
          if (router.knowsLeader() && !router.hasCaughtUp()) {
            stream.fail(EtcdError.BEHIND.status()); // its state may still be empty
            return;
          }
          LOG.warn(
              "the backup may be missing recent changes: cannot confirm with a leader that this member is up to date ({})",
              why);
          start(stream);
        });
  }

  private void start(BackupStream stream) {
    try {
      threads.execute(() -> run(stream));
    } catch (RejectedExecutionException e) {
      EtcdError why = threads.isShutdown() ? EtcdError.STOPPED : EtcdError.TOO_MANY_REQUESTS;
      stream.fail(why.status());
    }
  }

  private void run(BackupStream stream) {
    if (stream.isGivenUp()) {
      return;
    }
    try (StateCopy state = maintenance.copyState()) {
      BackupWriter backup = new BackupWriter(state, wallClock.millis());
      LOG.info(
          "sending a backup of revision {}: {} bytes", state.summary().revision(), backup.bytes());
      stream.begin(backup.bytes());
      backup.writeTo(stream);
      stream.complete();
      LOG.info("sent the backup of revision {}", state.summary().revision());
    } catch (IOException e) {
      LOG.warn("a backup was aborted: {}", Exceptions.message(e));
      stream.fail((threads.isShutdown() ? EtcdError.STOPPED : EtcdError.TIMED_OUT).status());
    } catch (RuntimeException e) {
      LOG.error("a backup failed", e);
      stream.fail(EtcdError.FAILED.status());
    }
  }

  /** Aborts backups in progress, to remove their copies from disk. */
  @Override
  public void close() {
    threads.shutdownNow();
    try {
      if (!threads.awaitTermination(END_SECONDS, TimeUnit.SECONDS)) {
        LOG.warn("the member is stopping while a backup is still in progress");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
