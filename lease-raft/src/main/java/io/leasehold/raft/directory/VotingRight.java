package io.leasehold.raft.directory;

import io.leasehold.core.state.MemberRecord;
import io.leasehold.raft.Exceptions;
import io.leasehold.raft.ReplicaMaintenance.LogPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Withholds this member's vote while its log lacks entries that were acknowledged under its name
 * (rule S9). That is the case in a replacement, and in an old copy of a data directory. A member
 * that knows which entry its log lacks votes as if it still had that entry.
 *
 * <p>Only the log gives the vote back, never a timeout. Files keep both findings across restarts.
 * Any thread.
 */
public final class VotingRight {
  private static final Logger LOG = LoggerFactory.getLogger(VotingRight.class);

  private final DataDirectory directory;
  private final Path file;

  /** Null unless this directory has replaced another; see {@link #markRecorded}. */
  private volatile @Nullable LogPosition recorded;

  /** The index that the log must reach. */
  private final AtomicLong needed = new AtomicLong();

  /** The index in the file; 0 while there is none. Written under this lock. */
  private volatile long marked;

  public VotingRight(DataDirectory directory) throws DataDirectoryException {
    this.directory = directory;
    this.file = directory.root().resolve("short-log");
    if (Files.exists(file)) {
      needed.set(read(file, 1)[0]);
      marked = -1; // so that the warning is repeated
    }
    if (directory.isReplacementOnRecord()) {
      long[] position = read(directory.recordedFile(), 2);
      recorded = new LogPosition(position[0], position[1]);
    }
  }

  /** Reads numbers from a file; those that it lacks are 0. */
  private static long[] read(Path file, int count) throws DataDirectoryException {
    try {
      return Arrays.copyOf(
          Files.readAllLines(file).stream().map(String::strip).mapToLong(Long::parseLong).toArray(),
          count);
    } catch (IOException | NumberFormatException e) {
      throw new DataDirectoryException(file + ": cannot be read: " + Exceptions.message(e), e);
    }
  }

  /**
   * Persists that the previous identity has lost its vote, and that this one is on record. Blocks.
   *
   * @param position every log that reaches it has both changes; zero if it is not known
   */
  public void markRecorded(LogPosition position) throws DataDirectoryException {
    Path mark = directory.recordedFile();
    try {
      IdentityFile.replace(mark, position.term() + "\n" + position.index() + "\n");
    } catch (IOException e) {
      throw new DataDirectoryException(mark + ": cannot be written: " + Exceptions.message(e), e);
    }
    recorded = position;
  }

  /**
   * Returns whether the last configuration in the log applies to this directory. An earlier one
   * gives the vote to its predecessor, which had the same Raft address.
   *
   * @param applied the member records in the applied state
   */
  public boolean acceptsConfiguration(long index, List<MemberRecord> applied) {
    LogPosition position = recorded;
    if (position == null || (position.index() > 0 && index > position.index())) {
      return true;
    }
    MemberRecord own = MemberRecord.named(applied, directory.memberName());
    return own != null && own.identity().equals(directory.identity());
  }

  /**
   * Returns whether a candidate with this last entry asks for this directory's vote, not its
   * predecessor's.
   */
  public boolean acceptsCandidate(LogPosition last) {
    LogPosition position = recorded;
    return position == null || !last.isBefore(position);
  }

  /**
   * Returns the entry that a candidate's log must reach, also if this member is the candidate.
   *
   * <p>A member may apply an entry before its own sync, so a crash can leave the state ahead of the
   * log. Every majority then has a member with that entry, unless files were lost.
   *
   * @param committed the last entry in the state or its snapshot
   */
  public LogPosition requiredEntry(LogPosition committed) {
    LogPosition synced = directory.syncedPosition().get();
    // A snapshot may have replaced a synced entry of a later term that was never committed.
    return synced.index() > committed.index() ? committed.max(synced) : committed;
  }

  /**
   * Returns why this member withholds its vote; null if it does not.
   *
   * @param voters those of the accepted configuration
   */
  public @Nullable String reasonWithheld(long heldIndex, Collection<String> voters) {
    long index = needed.get();
    if (heldIndex < index) {
      return describeShortLog(heldIndex, index);
    }
    boolean isCatchingUp =
        recorded != null
            && !voters.contains(directory.memberName())
            && (voters.isEmpty() || directory.isJoining());
    return isCatchingUp ? "it replaces a lost data directory, and has not caught up yet" : null;
  }

  /** Describes a log that ends before the {@link #requiredEntry}. */
  public static String describeMissingEntry(LogPosition last, LogPosition required) {
    return "its log %s, although it had synced or applied %s"
        .formatted(last.index() == 0 ? "is empty" : "ends at " + last, required);
  }

  private static String describeShortLog(long heldIndex, long index) {
    return "its log ends at entry %s, but it has acknowledged entry %s: its data directory is an old copy, or the disk lost writes"
        .formatted(heldIndex, index);
  }

  /** Records that another member has known this member's synced log to reach an index. */
  public void wasKnownUpTo(long index) {
    needed.accumulateAndGet(index, Math::max);
  }

  /** Returns whether the log is shorter than it was known to be. Does not block. */
  public boolean isShort(LogProgress log) {
    return log.heldIndex() < needed.get();
  }

  /** Returns whether the file has to be written or deleted. Does not block. */
  public boolean isChanged(LogProgress log) {
    return log.isOpen() && marked != (isShort(log) ? needed.get() : 0);
  }

  /** Writes or deletes the file, and logs the change. Blocks. */
  public synchronized void persist(LogProgress log) {
    long index = needed.get();
    long held = log.heldIndex();
    try {
      if (!log.isOpen() || (held < index ? marked == index : marked == 0)) {
        return;
      }
      if (held < index) {
        LOG.warn(
            "this member does not vote until a leader has sent it the rest of the log; {}",
            describeShortLog(held, index));
        marked = index;
        IdentityFile.replace(file, index + "\n");
      } else {
        LOG.info("the log has reached entry {}: this member can vote again", index);
        marked = 0;
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      LOG.warn("{}: cannot be written: {}", file, Exceptions.message(e));
    }
  }
}
