package io.leasehold.raft.jraft.snapshot;

import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import com.google.protobuf.ByteString;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.raft.Exceptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies a leader's snapshot to this member, resuming where the last attempt ended.
 *
 * <p>A snapshot replaces the previous one only if every file matches the leader's checksum and the
 * whole is readable. A mismatching file is fetched once more. A second mismatch means that the
 * leader's copy is damaged, which is reported to it ({@link #DAMAGED}). No failure here stops this
 * member: the leader offers a snapshot again.
 *
 * <p>One thread copies; any thread may cancel or wait.
 */
final class ResumingCopier extends SnapshotCopier {
  /** Status code by which a leader learns that its snapshot is damaged. Part of the protocol. */
  static final int DAMAGED = 7_001;

  private static final Logger LOG = LoggerFactory.getLogger(ResumingCopier.class);

  /** Valid file names in a snapshot; excludes paths that escape its folder. */
  private static final String SAFE_NAME = "(\\w[\\w.-]*/)?\\w[\\w.-]*";

  /** Times that a file is fetched from its beginning. */
  private static final int FETCHES_MAX = 2;

  private final MemberSnapshotStorage storage;
  private final SnapshotDownloadCache kept;
  private final SnapshotSource source;
  private final RaftOptions options;
  private final Cancellation cancellation;
  private final Executor executor;
  private final long retryMillis;
  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile @Nullable SnapshotReader reader;

  /**
   * @param cancellation ends waiting for {@code source}
   * @param executor may block for as long as the copy takes
   * @param retryMillis the delay before a failure is reported, after which the leader begins the
   *     next attempt
   */
  ResumingCopier(
      MemberSnapshotStorage storage,
      SnapshotDownloadCache kept,
      SnapshotSource source,
      RaftOptions options,
      Cancellation cancellation,
      Executor executor,
      long retryMillis) {
    this.storage = storage;
    this.kept = kept;
    this.source = source;
    this.options = options;
    this.cancellation = cancellation;
    this.executor = executor;
    this.retryMillis = retryMillis;
  }

  @Override
  public void start() {
    try {
      executor.execute(this::run);
    } catch (RejectedExecutionException e) {
      setError(RaftError.ECANCELED, "this member is stopping");
      ended.countDown();
    }
  }

  /** JRaft waits for completion and cannot handle an exception. */
  private void run() {
    try {
      copySnapshot();
    } catch (CancellationException e) {
      setError(RaftError.ECANCELED, "cancelled");
    } catch (DamagedSourceException e) {
      fail(DAMAGED, e);
    } catch (IOException | RuntimeException | Error e) {
      // Not EIO, for which JRaft stops this member.
      fail(RaftError.EINTERNAL.getNumber(), e);
    } finally {
      ended.countDown();
    }
  }

  private void fail(int code, Throwable why) {
    LOG.warn("cannot fetch the snapshot from {}: {}", source, why.toString());
    // JRaft takes the text for a format, twice.
    setError(code, "%s", Exceptions.message(why).replace('%', ' '));
    try {
      cancellation.pause(retryMillis);
    } catch (CancellationException e) {
      LOG.debug("cancelled after a failure");
    }
  }

  private void copySnapshot() throws IOException {
    LocalSnapshotMetaTable list = fetchList();
    Map<String, LocalFileMeta> files = new TreeMap<>();
    Map<String, Path> paths = new TreeMap<>();
    for (String name : list.listFiles()) {
      if (!name.matches(SAFE_NAME)) {
        throw new IOException("invalid file name in a snapshot: " + name);
      }
      files.put(name, list.getFileMeta(name));
      paths.put(name, kept.file(name, list.getFileMeta(name).getChecksum()));
    }
    kept.retain(Set.copyOf(paths.values()));
    long index = list.getMeta().getLastIncludedIndex();
    LOG.info("fetching the snapshot at index {} from {} (files: {})", index, source, files.size());
    linkFromLast(files, paths);
    for (Map.Entry<String, Path> file : paths.entrySet()) {
      String name = file.getKey();
      complete(name, list.getFileMeta(name).getChecksum(), file.getValue());
    }
    install(list, files, paths);
    LOG.info("received the snapshot at index {}", index);
  }

  private LocalSnapshotMetaTable fetchList() throws IOException {
    ByteString.Output bytes = ByteString.newOutput();
    source.read(Snapshot.JRAFT_SNAPSHOT_META_FILE, 0, piece -> piece.writeTo(bytes));
    LocalSnapshotMetaTable list = new LocalSnapshotMetaTable(options);
    if (!list.loadFromIoBufferAsRemote(ByteBuffer.wrap(bytes.toByteString().toByteArray()))
        || !list.hasMeta()) {
      throw new IOException("the list of files cannot be read");
    }
    return list;
  }

  /** Reuses the files that the last local snapshot shares with the leader's. */
  private void linkFromLast(Map<String, LocalFileMeta> files, Map<String, Path> paths)
      throws IOException {
    SnapshotReader last = storage.open();
    if (last == null) {
      return;
    }
    try (last) {
      for (String name : last.listFiles()) {
        LocalFileMeta wanted = files.get(name);
        Path path = paths.get(name);
        if (wanted == null || path == null || Files.exists(path)) {
          continue;
        }
        Path present = Path.of(last.getPath(), name);
        if (last.getFileMeta(name) instanceof LocalFileMeta meta
            && meta.getChecksum().equals(wanted.getChecksum())
            && Files.exists(present)
            && FileChecksum.of(present).equals(wanted.getChecksum())) {
          Files.createLink(path, present);
        }
      }
    }
  }

  /** Fetches the missing part of a file, or the whole file if the local data is wrong. */
  private void complete(String name, String expected, Path file) throws IOException {
    if (name.endsWith(".log") && expected.equals(new FileChecksum().value())) {
      // The state's WAL is always empty, and a cleanup job may have deleted the leader's copy.
      Files.write(file, new byte[0]);
      return;
    }
    for (int fetches = 0; ; ) {
      long present = Files.exists(file) ? Files.size(file) : 0;
      FileChecksum checksum = new FileChecksum();
      if (present > 0) {
        checksum.add(file);
      } else {
        fetches++;
      }
      if (present == 0 || !checksum.value().equals(expected)) {
        fetch(name, present, file, checksum);
      }
      if (checksum.value().equals(expected)) {
        return;
      }
      Files.delete(file);
      if (fetches == FETCHES_MAX) {
        throw new DamagedSourceException(
            "snapshot file "
                + name
                + " from the leader has checksum "
                + checksum.value()
                + " instead of "
                + expected);
      }
    }
  }

  private void fetch(String name, long from, Path file, FileChecksum checksum) throws IOException {
    try (FileChannel out =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      source.read(
          name,
          from,
          piece -> {
            for (ByteBuffer part : piece.asReadOnlyByteBufferList()) {
              while (part.hasRemaining()) {
                out.write(part);
              }
            }
            checksum.add(piece);
          });
      out.force(true);
    }
  }

  private void install(
      LocalSnapshotMetaTable list, Map<String, LocalFileMeta> files, Map<String, Path> paths)
      throws IOException {
    SnapshotWriter writer = storage.create(true);
    if (writer == null) {
      throw new IOException("cannot create a directory for the snapshot");
    }
    try {
      for (Map.Entry<String, Path> file : paths.entrySet()) {
        Path target = Path.of(writer.getPath(), file.getKey());
        Files.createDirectories(target.resolveSibling("."));
        Files.createLink(target, file.getValue());
        writer.addFile(file.getKey(), files.get(file.getKey()));
      }
      verify(Path.of(writer.getPath()));
      writer.saveMeta(list.getMeta());
    } catch (IOException | RuntimeException e) {
      writer.setError(RaftError.EINTERNAL, "incomplete");
      writer.close();
      throw e;
    }
    writer.close();
    if (storage.getLastSnapshotIndex() != list.getMeta().getLastIncludedIndex()) {
      throw new IOException("the snapshot cannot be put in place");
    }
    kept.clear();
    reader = storage.open();
  }

  /** Finds damage that a file had before the leader took its checksum. */
  private void verify(Path folder) throws IOException {
    try {
      storage.check(folder);
    } catch (StateStoreException e) {
      kept.clear();
      throw new DamagedSourceException(
          "the leader's snapshot is damaged: " + Exceptions.message(e));
    }
  }

  @Override
  public void cancel() {
    cancellation.cancel();
  }

  @Override
  public void join() throws InterruptedException {
    ended.await();
  }

  @Override
  public void close() {
    cancel();
    try {
      join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public @Nullable SnapshotReader getReader() {
    return reader;
  }
}
