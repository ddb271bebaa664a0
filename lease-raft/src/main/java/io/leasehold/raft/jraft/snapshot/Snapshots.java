package io.leasehold.raft.jraft.snapshot;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.FileSource;
import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.raft.Exceptions;
import io.leasehold.raft.FatalError;
import io.leasehold.raft.FatalErrorHandler;
import io.leasehold.raft.Remedies;
import io.leasehold.raft.storage.RocksStateStore;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves and loads Raft snapshots, which are RocksDB checkpoints of the state with a checksum for
 * each file.
 *
 * <p>Saving runs on the executor while entries are being applied, so a snapshot may be ahead of its
 * nominal index. The state carries its own applied index, so the entries in between are skipped on
 * replay. Loading runs on the apply thread.
 */
public final class Snapshots {
  private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);

  /** Folder of the state within a snapshot. */
  public static final String FOLDER = "state";

  static final String TABLE_SUFFIX = ".sst";

  private final RocksStateStore store;
  private final Executor executor;
  private final FatalErrorHandler fatal;
  private final AtomicLong saved = new AtomicLong();
  private final AtomicLong loaded = new AtomicLong();

  /** Checksums of the table files in the last snapshot. Executor only. */
  private Map<TableFile, String> checksums = Map.of();

  /** The file system's identity of a table file, independent of its name. */
  private record TableFile(Object fileKey, long bytes, FileTime written) {}

  public Snapshots(RocksStateStore store, Executor executor, FatalErrorHandler fatal) {
    this.store = store;
    this.executor = executor;
    this.fatal = fatal;
  }

  /** Returns how many snapshots were written. Any thread. */
  public long saved() {
    return saved.get();
  }

  /** Returns how often the state was replaced by that of a snapshot. Any thread. */
  public long loaded() {
    return loaded.get();
  }

  /**
   * Saves a snapshot. Always runs {@code done}, because JRaft starts no other snapshot until then.
   */
  public void save(SnapshotWriter writer, Closure done) {
    try {
      executor.execute(() -> done.run(write(writer)));
    } catch (RejectedExecutionException e) {
      done.run(new Status(RaftError.ECANCELED, "this member is stopping"));
    }
  }

  private Status write(SnapshotWriter writer) {
    Path folder = Path.of(writer.getPath(), FOLDER);
    try {
      store.checkpoint(folder);
      Map<TableFile, String> checksumsNow = new HashMap<>();
      List<Path> files;
      try (Stream<Path> listed = Files.list(folder)) {
        files = listed.sorted().toList();
      }
      for (Path file : files) {
        LocalFileMeta meta =
            LocalFileMeta.newBuilder()
                .setSource(FileSource.FILE_SOURCE_LOCAL)
                .setChecksum(checksumOnce(file, checksumsNow))
                .build();
        if (!writer.addFile(FOLDER + "/" + file.getFileName(), meta)) {
          return new Status(RaftError.EIO, "cannot list %s in the snapshot", file);
        }
      }
      saved.incrementAndGet();
      checksums = checksumsNow;
      return Status.OK();
    } catch (IOException | StateStoreException e) {
      fatal.fail(FatalError.of(folder + ": cannot write a snapshot", e));
      return new Status(RaftError.EIO, "%s: %s", folder, Exceptions.message(e));
    } catch (RuntimeException | Error e) {
      LOG.error("{}: cannot write a snapshot; will retry when the next one is due", folder, e);
      return new Status(RaftError.EINTERNAL, "%s: %s", folder, e);
    }
  }

  /**
   * Replaces the state with the snapshot, unless the state is at least as recent. Returns false if
   * the snapshot cannot be trusted.
   *
   * @param replaced runs before any other thread sees the new state, and may read it
   */
  public boolean load(SnapshotReader reader, long snapshotIndex, Runnable replaced) {
    if (store.appliedIndex() >= snapshotIndex) {
      LOG.info(
          "keeping the state at index {}, since the snapshot at index {} is not newer",
          store.appliedIndex(),
          snapshotIndex);
      return true;
    }
    Path folder = Path.of(reader.getPath(), FOLDER);
    try {
      for (String name : reader.listFiles()) {
        Path file = Path.of(reader.getPath(), name);
        String expected = ((LocalFileMeta) reader.getFileMeta(name)).getChecksum();
        String found = FileChecksum.of(file);
        if (Files.exists(file)) {
          sync(file); // just downloaded, so not synced yet
        }
        if (!found.equals(expected)) {
          fatal.fail(
              FatalError.of(
                  file
                      + ": damaged on this member's disk: checksum "
                      + found
                      + " instead of "
                      + expected
                      + Remedies.LOST_DATA));
          return false;
        }
      }
      store.replaceWith(folder, replaced);
      loaded.incrementAndGet();
      LOG.info(
          "restored the state from the snapshot at index {}; the applied index is now {}",
          snapshotIndex,
          store.appliedIndex());
      return true;
    } catch (IOException | StateStoreException e) {
      fatal.fail(FatalError.of(folder + ": cannot load the snapshot", e));
      return false;
    }
  }

  private static void sync(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /**
   * Returns a file's checksum, reusing it if the file was in the last snapshot. That covers most of
   * a large state, and rereading it would cost as much CPU time as serving clients. The old
   * checksum also exposes a table that was corrupted since.
   */
  private String checksumOnce(Path file, Map<TableFile, String> now) throws IOException {
    BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
    Object key = attributes.fileKey();
    // Tables never change, and are linked into each snapshot.
    if (key == null || !file.toString().endsWith(TABLE_SUFFIX)) {
      return FileChecksum.of(file);
    }
    TableFile table = new TableFile(key, attributes.size(), attributes.lastModifiedTime());
    String known = checksums.get(table);
    String checksum = known == null ? FileChecksum.of(file) : known;
    now.put(table, checksum);
    return checksum;
  }
}
