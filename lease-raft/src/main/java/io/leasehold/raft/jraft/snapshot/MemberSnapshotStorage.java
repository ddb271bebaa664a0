package io.leasehold.raft.jraft.snapshot;

import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import io.leasehold.core.state.StateStoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores snapshots as JRaft does, and fetches a leader's snapshot with {@link ResumingCopier}. */
public final class MemberSnapshotStorage extends LocalSnapshotStorage {
  private static final Logger LOG = LoggerFactory.getLogger(MemberSnapshotStorage.class);

  /** JRaft ignores folders that do not follow its own naming. */
  private static final String FOLDER = "fetched";

  /**
   * The delay between a failure and the next attempt, which the leader would otherwise start at
   * once.
   */
  private static final long RETRY_MILLIS = 2_000;

  private final RaftOptions options;
  private final Executor executor;
  private final SnapshotDownloadCache kept;
  private final long retryMillis;
  private final Consumer<Path> check;

  /**
   * @param executor may block for the duration of a snapshot transfer
   * @param check reads the snapshot in a folder, and throws a {@link StateStoreException} when it
   *     is damaged, even if its file checksums match
   */
  public MemberSnapshotStorage(
      String path, RaftOptions options, Executor executor, Consumer<Path> check) {
    this(path, options, executor, check, RETRY_MILLIS);
  }

  MemberSnapshotStorage(
      String path, RaftOptions options, Executor executor, Consumer<Path> check, long retryMillis) {
    super(path, "", options);
    this.check = check;
    this.retryMillis = retryMillis;
    this.options = options;
    this.executor = executor;
    this.kept = new SnapshotDownloadCache(Path.of(path, FOLDER));
  }

  /**
   * Reads the snapshot in a folder.
   *
   * @throws StateStoreException when it is damaged
   */
  void check(Path folder) {
    check.accept(folder);
  }

  @Override
  public @Nullable SnapshotCopier startToCopyFrom(String uri, SnapshotCopierOptions copying) {
    Cancellation cancellation = new Cancellation();
    SnapshotSource source;
    try {
      source = SnapshotSource.of(uri, copying.getRaftClientService(), cancellation);
    } catch (IllegalArgumentException e) {
      LOG.error("cannot fetch a snapshot", e);
      return null;
    }
    ResumingCopier copier =
        new ResumingCopier(this, kept, source, options, cancellation, executor, retryMillis);
    copier.start();
    return copier;
  }

  /** Begins a snapshot of this member's own state, which supersedes any snapshot being fetched. */
  @Override
  public @Nullable SnapshotWriter create() {
    try {
      kept.clear();
    } catch (IOException e) {
      LOG.warn("cannot delete the downloaded files of a snapshot", e);
    }
    return super.create();
  }
}
