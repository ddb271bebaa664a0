package io.leasehold.raft.memory;

import java.util.List;
import java.util.stream.Stream;

/**
 * Derives all memory limits of a member from its heap size, and adds them up. Immutable.
 *
 * <p>What stays on the heap gets a share of the <em>working heap</em>: the heap without the
 * member's fixed cost. Memory outside the heap, and the size of a single call, follow the whole
 * heap.
 *
 * <p>The sums count data where it waits. They leave out what resources.md lists as exceptions:
 *
 * <ul>
 *   <li>what existing holders and waiters take beyond the limits on leases and locks;
 *   <li>open calls other than watches and waiters, and the notes of priorities and hand-overs;
 *   <li>the one item by which each pool may exceed its limit;
 *   <li>copies of a message while it is read from disk, decoded or encoded;
 *   <li>the result of one log entry, and the events and previous values of one revision;
 *   <li>answers to applied writes beyond their estimate;
 *   <li>a third and further followers, and connections to the peer and metrics ports;
 *   <li>the cached sizes of ranges in transactions;
 *   <li>backups, the console's queries, and the keys that are read ahead of a wide deletion;
 *   <li>the JVM's own memory outside the heap.
 * </ul>
 */
public record MemoryPlan(long heapBytes) {
  private static final long MIB = 1 << 20;

  /** The plan of this process. */
  public static final MemoryPlan CURRENT = new MemoryPlan(Runtime.getRuntime().maxMemory());

  /** The most memory of an idle connection, on the heap and outside it. */
  public static final int CONNECTION_BYTES = 64 << 10;

  /** The size of each part of a range that is sent in parts. */
  public static final long RANGE_PART_BYTES = 512 << 10;

  /** Of each of the two databases. One takes writes, one is flushed, and one spares a wait. */
  public static final int MEMTABLES_MAX = 3;

  /**
   * An idle member (20 MiB), and its caches of constant size: released locks (7), hot keys (6),
   * lock queues (4), recent lock events (4) and log lines (1).
   */
  private static final long FIXED_BYTES = 42 * MIB;

  private static final long CONNECTION_HEAP_BYTES = 16 << 10;

  /** The heap of an open gRPC call, without its messages. */
  public static final int CALL_BYTES = 3 << 10;

  /** An ended lease, and its part of the reports of other members. */
  private static final long ENDED_LEASE_BYTES = 88;

  /** RocksDB's default, which JRaft does not let a member change. */
  private static final long LOG_CACHE_BYTES = 32 * MIB;

  private static final int FOLLOWERS = 2;
  private static final long SNAPSHOT_WINDOW_BYTES = 4 * MIB;

  /** The dispatcher and the two readers of history. */
  private static final int WATCH_THREADS = 3;

  /** A growing array and its copy take up to three times the size of their content. */
  private static final int ROW_BATCH_COPIES = 3;

  /** Reads, writes and watches. */
  private static final int ANSWER_KINDS = 3;

  /** Lists the kinds of memory, which are summed separately. */
  public enum Area {
    HEAP,
    /** Direct buffers, which the JVM limits to the size of the heap. */
    BUFFERS,
    ROCKSDB
  }

  /** Gives the most memory that one part of a member takes. */
  public record Part(String name, long bytes) {}

  /** Returns the parts that take one kind of memory. */
  public List<Part> parts(Area area) {
    return switch (area) {
      case HEAP -> heapParts();
      case BUFFERS -> bufferParts();
      case ROCKSDB ->
          List.of(
              new Part("memtables", 2 * MEMTABLES_MAX * memtableBytes()),
              new Part("block caches", stateCacheBytes() + (hasLogCache() ? LOG_CACHE_BYTES : 0)));
    };
  }

  /** Returns the memory of one kind that a member takes with all its limits reached at once. */
  public long sum(Area area) {
    return sum(parts(area));
  }

  private static long sum(List<Part> parts) {
    return parts.stream().mapToLong(Part::bytes).sum();
  }

  private List<Part> heapParts() {
    return Stream.concat(
            heapPartsBesideLeases().stream(), Stream.of(new Part("leases", leaseBytes())))
        .toList();
  }

  private List<Part> heapPartsBesideLeases() {
    return List.of(
        new Part("the member itself, with its caches", FIXED_BYTES),
        new Part("connections", connections() * CONNECTION_HEAP_BYTES),
        new Part("requests in progress", pendingRequestBytes()),
        new Part("relayed lock requests", relayBytes()),
        new Part("the leader's queue of commands", proposalQueueBytes()),
        new Part("commands that the leader has proposed", proposedBytes()),
        new Part("log entries that are not applied yet", logBytes()),
        new Part("entries on their way to two followers", FOLLOWERS * replicationBytes()),
        new Part(
            "entries that are applied together",
            applyBatchBytes() + ROW_BATCH_COPIES * rowBatchBytes()),
        new Part("answers to reads, while they are built", readBuildBytes()),
        new Part("reads that wait for memory", waitingReadBytes()),
        new Part("ranges that are sent in parts", rangeTransfers() * 2L * RANGE_PART_BYTES),
        new Part("events for watchers", recentEventBytes() + WATCH_THREADS * watchBatchBytes()),
        new Part("the last renewals of ended leases", endedLeases() * ENDED_LEASE_BYTES),
        new Part("the queues in which clients wait", observedQueueBytes()),
        new Part("watchers", watcherBytes()),
        new Part("the reserve for watchers that resume", watcherReserveBytes()),
        new Part("held locks and waiters", lockBytes()));
  }

  private List<Part> bufferParts() {
    return List.of(
        new Part("connections", connections() * (CONNECTION_BYTES - CONNECTION_HEAP_BYTES)),
        new Part("large requests", incomingBytes()),
        new Part("the reserve for small requests", incomingReserveBytes()),
        new Part("unsent answers to reads", unsentReadBytes()),
        new Part("unsent answers to writes", unsentWriteBytes()),
        new Part("unsent watch events", unsentWatchBytes()),
        new Part("the reserves for small answers", ANSWER_KINDS * unsentReserveBytes()),
        new Part("unsent parts of ranges", rangeTransfers() * RANGE_PART_BYTES),
        new Part(
            "unsent entries or snapshots for two followers",
            FOLLOWERS * Math.max(replicationBytes(), SNAPSHOT_WINDOW_BYTES)));
  }

  /** A heap below the supported minimum still gets limits with which a member runs. */
  private long workingBytes() {
    return Math.max(heapBytes - FIXED_BYTES, heapBytes / 3);
  }

  /* What clients keep. */

  /**
   * Limits the leases and their holders, which get what the other parts leave. On a large heap,
   * part of that stays free for the garbage collector.
   */
  public long leaseBytes() {
    long rest = heapBytes - sum(heapPartsBesideLeases());
    return Math.max(workingBytes() / 24, Math.min(rest, heapBytes / 5 * 2));
  }

  /** Limits the held locks and the waiters that a member tracks for its clients. */
  public long lockBytes() {
    return workingBytes() / 14;
  }

  /** Returns what the queues of waiters may take beyond the cache of lock queues. */
  public long observedQueueBytes() {
    return Math.min(60 * MIB, workingBytes() / 64);
  }

  /** Limits the watchers of a member's clients, and their streams. */
  public long watcherBytes() {
    return workingBytes() / 10 - watcherReserveBytes();
  }

  /** Returns what watchers with a start revision may take beyond {@link #watcherBytes}. */
  public long watcherReserveBytes() {
    return workingBytes() / 50;
  }

  /* Requests. */

  /** Returns how many connections a port accepts. */
  public int connections() {
    return (int) Math.min(Integer.MAX_VALUE, heapBytes / 4 / CONNECTION_BYTES);
  }

  /** Returns the largest request whose copies still fit beside the limits. */
  public long requestBytes() {
    return heapBytes / 32;
  }

  /** Limits the requests that arrive in several frames. They are decoded onto the heap. */
  public long incomingBytes() {
    return workingBytes() / 8;
  }

  /** Returns what small requests may take beyond {@link #incomingBytes}. */
  public long incomingReserveBytes() {
    return incomingBytes() / 4;
  }

  /**
   * Limits the decoded requests that wait for a leader, the log, or memory for a write's answer.
   */
  public long pendingRequestBytes() {
    return Math.min(128 * MIB, workingBytes() / 7);
  }

  /** Limits the small commands among the pending requests that were sent to the leader. */
  public long sentSmallBytes() {
    return proposalQueueBytes();
  }

  /** Limits the large ones, so that the leader's queue has room for those of three members. */
  public long sentLargeBytes() {
    return Math.min(32 * MIB, workingBytes() / 64);
  }

  /** Limits the lock requests that are relayed to other members. */
  public long relayBytes() {
    return Math.min(16 * MIB, workingBytes() / 48);
  }

  /* Replication. */

  /** Limits the commands that wait on the leader for a log entry. */
  public long proposalQueueBytes() {
    return Math.min(64 * MIB, workingBytes() / 16);
  }

  /** Limits the commands that the leader has appended and not applied yet. */
  public long proposedBytes() {
    return Math.min(4 * MIB, workingBytes() / 64);
  }

  /** Limits the encoded log entries that JRaft keeps in memory. */
  public long logBytes() {
    return Math.min(256 * MIB, workingBytes() / 16);
  }

  /** Limits the entries in flight to one follower. */
  public long replicationBytes() {
    return workingBytes() / 64;
  }

  /** Limits the entries that are applied in one write to the state, with their results. */
  public long applyBatchBytes() {
    return Math.min(8 * MIB, workingBytes() / 64);
  }

  /** Limits the rows of that write that are collected on the heap. */
  public long rowBatchBytes() {
    return Math.min(16 * MIB, workingBytes() / 96);
  }

  /* Reads. */

  /**
   * Limits the threads of each pool that reads values. A thread holds two copies of a value before
   * its size is known, so only the number of threads limits that memory.
   */
  public int readThreads() {
    return (int) Math.max(2, heapBytes / (32 * MIB));
  }

  /** Limits the keys that all reads have collected for their answers. */
  public long readBuildBytes() {
    return workingBytes() / 12;
  }

  /** Limits the requests of reads that wait for memory. */
  public long waitingReadBytes() {
    return Math.min(32 * MIB, workingBytes() / 64);
  }

  /** Returns how many ranges are sent in parts at once. */
  public int rangeTransfers() {
    return (int) Math.min(64, 1 + Math.min(heapBytes / (32 * MIB), workingBytes() / (20 * MIB)));
  }

  /* Watches and history. */

  /** Limits the recent changes that are kept for watchers that lag. */
  public long recentEventBytes() {
    return Math.min(32 * MIB, workingBytes() / 32);
  }

  /** Limits the messages that one thread builds for watchers in one pass. */
  public long watchBatchBytes() {
    return Math.min(4 * MIB, workingBytes() / 128);
  }

  /** Returns of how many ended leases a member remembers the last renewal. */
  public int endedLeases() {
    return (int) Math.min(1 << 17, workingBytes() / 4096);
  }

  /* Answers that clients have not received yet. */

  public long unsentReadBytes() {
    return heapBytes / 8;
  }

  /** Every member builds the answer to a write, so writes get less than reads. */
  public long unsentWriteBytes() {
    return heapBytes / 16;
  }

  public long unsentWatchBytes() {
    return heapBytes / 8;
  }

  /** Limits the small answers of each kind, which are counted apart from the large ones. */
  public long unsentReserveBytes() {
    return heapBytes / 32;
  }

  /* Single calls. */

  /** Returns the size from which a range is sent in parts, if its call allows that. */
  public long wholeRangeBytes() {
    return heapBytes / 64;
  }

  /** Limits one range or read-only transaction that is answered in one piece. */
  public long singleReadBytes() {
    return heapBytes / 8;
  }

  /** Limits the answer to one write, the keys of one lease, and one watcher's previous values. */
  public long singleAnswerBytes() {
    return heapBytes / 4;
  }

  /* RocksDB. The heap size follows the machine's or container's memory, and so do these. */

  public long memtableBytes() {
    return Math.min(16 * MIB, heapBytes / 32);
  }

  public long stateCacheBytes() {
    return Math.min(64 * MIB, heapBytes / 8);
  }

  /** Returns whether there is room for a block cache of the Raft log. */
  public boolean hasLogCache() {
    return heapBytes / 8 >= LOG_CACHE_BYTES;
  }
}
