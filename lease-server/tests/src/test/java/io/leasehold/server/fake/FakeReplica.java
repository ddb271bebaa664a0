package io.leasehold.server.fake;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.leasehold.core.auth.AuthState;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.event.EntryEvents;
import io.leasehold.core.event.StoredEvents;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.key.MemoryKeyStore;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.core.lessor.Lessor;
import io.leasehold.core.lessor.LessorConfig;
import io.leasehold.core.lessor.LessorListener;
import io.leasehold.core.lessor.LessorObserver;
import io.leasehold.core.log.CommandLog;
import io.leasehold.core.log.ProposalResult;
import io.leasehold.core.member.Membership;
import io.leasehold.core.state.AlarmRecord;
import io.leasehold.core.state.HashSamples;
import io.leasehold.core.state.Incarnation;
import io.leasehold.core.state.LeaseStateMachine;
import io.leasehold.core.state.LockTable;
import io.leasehold.core.state.MemberRecord;
import io.leasehold.core.state.MemoryStore;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.raft.EngineMetric;
import io.leasehold.raft.EntryListener;
import io.leasehold.raft.Leadership;
import io.leasehold.raft.Replica;
import io.leasehold.raft.ReplicaMaintenance;
import io.leasehold.raft.ReplicatedLog;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.raft.state.StateCopy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Simulates one member of a {@link FakeCluster} with the real state machine and lessor. One thread
 * is both the apply thread and the lessor's owner thread.
 */
public final class FakeReplica
    implements Replica, ReplicatedLog, ReplicatedState, ReplicaMaintenance {
  private volatile BooleanSupplier hasWaiters = () -> true;
  private static final long TICK_MILLIS = 5;

  private final FakeCluster cluster;
  private final String name;
  private final MemoryKeyStore keys = new MemoryKeyStore();
  private final MemoryStore store = new MemoryStore();
  private final LeaseStateMachine state;
  private final List<Runnable> committed = new ArrayList<>();
  private final ScheduledExecutorService thread;
  private final List<Consumer<Leadership>> listeners = new CopyOnWriteArrayList<>();
  private final Map<Long, CommandLog.Callback> outcomes = new HashMap<>();
  private final TreeMap<Long, Runnable> appliedWaiters = new TreeMap<>();
  private volatile Incarnation incarnation = Incarnation.NONE;
  private volatile Leadership leadership = new Leadership(0, null, false);
  private volatile @Nullable Lessor lessor;
  private @Nullable Lessor demoted;
  private volatile boolean isPromotionHeld;
  private volatile boolean isCertain = true;
  private volatile boolean isBarrierPassing = true;
  private volatile boolean isApplyHeld;
  private volatile boolean isClosed;
  private volatile long stateBytes;
  private volatile @Nullable List<String> answering;
  private volatile long defragmentedBytes = -1;
  private volatile boolean isDiskFull;
  private volatile long revision = 1;
  private volatile @Nullable String stall;
  private volatile long backlog;
  private final AtomicInteger barriers = new AtomicInteger();
  private final AtomicInteger defragmentations = new AtomicInteger();
  private final List<Runnable> scrubWaiters = new ArrayList<>();
  private boolean isScrubbingHeld;
  private final List<KeyBounds> readAhead = new CopyOnWriteArrayList<>();
  private final Object readGate = new Object();
  private boolean areReadsHeld;
  private volatile KeyListener keyListener = KeyListener.NONE;
  private volatile EntryListener entryListener = EntryListener.NONE;
  private volatile Consumer<EntryEvents> eventListener = events -> {};
  private volatile List<AlarmRecord> alarms = List.of();
  private volatile AuthState auth = AuthState.INITIAL;
  private volatile int clusterVersion;
  private long applied;

  FakeReplica(FakeCluster cluster, String name) {
    this.cluster = cluster;
    this.name = name;
    this.state =
        new LeaseStateMachine(store, keys, new LessorListener(() -> lessor), new KeyChanges());
    this.thread =
        Executors.newSingleThreadScheduledExecutor(
            new ThreadFactoryBuilder().setNameFormat("fake-" + name).setDaemon(true).build());
    var unused =
        thread.scheduleWithFixedDelay(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
  }

  public String name() {
    return name;
  }

  /** Sets why this replica makes no progress; null if it does. */
  public void stall(@Nullable String why) {
    stall = why;
  }

  @Override
  public @Nullable String stall() {
    return stall;
  }

  /** Sets how many committed entries it reports as not applied. */
  public void backlog(long entries) {
    backlog = entries;
  }

  @Override
  public long backlog() {
    return backlog;
  }

  /* What tests decide. */

  /** Keeps this member, when elected, from becoming the lessor. */
  public void holdPromotion(boolean isHeld) {
    isPromotionHeld = isHeld;
    Leadership now = leadership;
    thread.execute(() -> promote(now));
  }

  /** Whether the cheap proof of leadership holds. */
  public void certain(boolean isCertainNow) {
    isCertain = isCertainNow;
  }

  /** Whether barriers hold. */
  public void barriersPass(boolean isPassing) {
    isBarrierPassing = isPassing;
  }

  /** Returns how many read barriers a leader has confirmed. */
  public int barriers() {
    return barriers.get();
  }

  /** Keeps this member from applying. */
  public void holdApply(boolean isHeld) {
    isApplyHeld = isHeld;
    applySoon();
  }

  /** What this member says that its state takes on disk. */
  public void stateBytes(long bytes) {
    stateBytes = bytes;
  }

  /** What this member says that its state takes after a defragmentation. */
  public void defragmentedBytes(long bytes) {
    defragmentedBytes = bytes;
  }

  /** Whether there is no room for this member's state once more, so that it is not defragmented. */
  public void diskFull(boolean isFull) {
    isDiskFull = isFull;
  }

  /** Members that respond to this one while it leads; initially all. */
  public void answering(String... names) {
    answering = List.of(names);
  }

  public void bind(Incarnation bound) {
    incarnation = bound;
  }

  @Override
  public Incarnation incarnation() {
    return incarnation;
  }

  /** Keeps compacted history on this member's disk until told otherwise. */
  public void holdScrubbing(boolean isHeld) {
    List<Runnable> due = new ArrayList<>();
    synchronized (scrubWaiters) {
      isScrubbingHeld = isHeld;
      if (!isHeld) {
        due.addAll(scrubWaiters);
        scrubWaiters.clear();
      }
    }
    due.forEach(Runnable::run);
  }

  /** Keeps reads of keys on this member from being opened. */
  public void holdReads(boolean isHeld) {
    synchronized (readGate) {
      areReadsHeld = isHeld;
      readGate.notifyAll();
    }
  }

  /** Returns whether a caller waits for compacted history to be deleted. */
  public boolean hasScrubWaiters() {
    synchronized (scrubWaiters) {
      return !scrubWaiters.isEmpty();
    }
  }

  /** Returns the ranges whose keys were to be read before their deletion. */
  public List<KeyBounds> readAhead() {
    return readAhead;
  }

  /** Returns how often this member was defragmented. */
  public int defragmentations() {
    return defragmentations.get();
  }

  /** Lets this member lose sight of the leader, which goes on. */
  public void loseLeader() {
    leadership = new Leadership(leadership.term(), null, false);
    tell();
  }

  /* The cluster's side. */

  void termBegan(long term, @Nullable String leader) {
    Leadership now = new Leadership(term, leader, name.equals(leader));
    submit(
        () -> {
          demote();
          leadership = now;
          apply();
          promote(now);
          tell();
        });
  }

  void whenOutcome(long index, CommandLog.Callback done) {
    synchronized (outcomes) {
      outcomes.put(index, done);
    }
  }

  void applySoon() {
    submit(this::apply);
  }

  private void submit(Runnable task) {
    if (!isClosed) {
      thread.execute(task);
    }
  }

  private void tell() {
    Leadership now = leadership;
    listeners.forEach(listener -> listener.accept(now));
  }

  private void demote() {
    Lessor old = lessor;
    lessor = null;
    if (old != null) {
      old.demote();
      demoted = old;
    }
  }

  private void promote(Leadership in) {
    if (!in.isLeader() || isPromotionHeld || !in.equals(leadership) || lessor != null) {
      return;
    }
    Lessor next =
        new Lessor(
            in.term(),
            LessorConfig.of(cluster.electionTimeoutNanos, TimeUnit.SECONDS.toNanos(60)),
            state.leases(),
            cluster.clock,
            this,
            LessorObserver.NONE,
            () -> submit(this::tick));
    next.promote();
    lessor = next;
    tell();
  }

  private void tick() {
    Lessor over = demoted;
    if (over != null) {
      demoted = null;
      over.tick(cluster.clock.nanoTime());
    }
    Lessor now = lessor;
    if (now != null) {
      now.tick(cluster.clock.nanoTime());
    }
  }

  private void apply() {
    while (true) {
      FakeCluster.Entry entry = cluster.entry(applied + 1);
      // The flag is read last, so that it covers every entry that was appended after it was set.
      if (entry == null || isApplyHeld) {
        return;
      }
      Outcome outcome;
      synchronized (keys) {
        outcome =
            state
                .apply(applied + 1, entry.term(), entry.timeMillis(), List.of(entry.command()))
                .get(0);
        committed.forEach(Runnable::run);
        committed.clear();
      }
      auth = state.auth();
      clusterVersion = state.clusterVersion();
      alarms = state.alarms();
      revision = state.revision();
      applied++;
      CommandLog.Callback done;
      synchronized (outcomes) {
        done = outcomes.remove(applied);
      }
      if (done != null) {
        done.complete(new ProposalResult.Applied(applied, outcome));
      }
      entryListener.applied(entry.term(), List.of(entry.command()), List.of(outcome));
      EntryEvents events = state.events();
      if (events != null) {
        eventListener.accept(events);
      }
      while (!appliedWaiters.isEmpty() && appliedWaiters.firstKey() <= applied) {
        appliedWaiters.pollFirstEntry().getValue().run();
      }
    }
  }

  /* The replica. */

  @Override
  public void propose(Command command, long term, CommandLog.Callback callback) {
    propose(LoggedCommand.of(command), term, callback);
  }

  @Override
  public void propose(LoggedCommand command, long term, CommandLog.Callback callback) {
    cluster.propose(command, term, this, callback);
  }

  @Override
  public void reportWaiters(BooleanSupplier test) {
    hasWaiters = test;
  }

  /** Returns what a follower would report to its leader now. */
  public boolean hasWaiters() {
    return hasWaiters.getAsBoolean();
  }

  @Override
  public void onApply(EntryListener listener) {
    entryListener = listener;
  }

  @Override
  public void onEvents(Consumer<EntryEvents> listener) {
    eventListener = listener;
  }

  @Override
  public List<StoredEvents> eventsBefore(long beforeIndex, int bytesMax) {
    List<StoredEvents> found = new ArrayList<>();
    synchronized (keys) {
      store.forEachEvents(
          (index, record) -> {
            if (index < beforeIndex) {
              found.add(0, new StoredEvents(index, record));
            }
          });
    }
    int bytes = 0;
    for (int i = 0; i < found.size(); i++) {
      if (bytes >= bytesMax) {
        return found.subList(0, i);
      }
      bytes += found.get(i).record().length();
    }
    return found;
  }

  @Override
  public AuthState auth() {
    return auth;
  }

  @Override
  public LeaseTable leases() {
    return state.leases();
  }

  @Override
  public @Nullable Lessor lessor() {
    return lessor;
  }

  @Override
  public Leadership leadership() {
    return leadership;
  }

  @Override
  public void onLeadershipChange(Consumer<Leadership> listener) {
    listeners.add(listener);
  }

  @Override
  public boolean isCertainlyLeader(long term) {
    return isCertain && cluster.leads(name, term);
  }

  @Override
  public void leaderBarrier(long term, Consumer<Boolean> done) {
    if (isCertainlyLeader(term)) {
      done.accept(true);
    } else {
      submit(() -> done.accept(isBarrierPassing && cluster.leads(name, term)));
    }
  }

  @Override
  public void readBarrier(Consumer<Boolean> done) {
    int committed = cluster.committed();
    submit(
        () -> {
          if (!isBarrierPassing || leadership.leader() == null || !cluster.hasLeader()) {
            done.accept(false);
          } else {
            barriers.incrementAndGet();
            whenAppliedHere(committed, () -> done.accept(true));
          }
        });
  }

  @Override
  public void whenApplied(long index, Runnable done) {
    submit(() -> whenAppliedHere(index, done));
  }

  private void whenAppliedHere(long index, Runnable done) {
    if (index <= applied) {
      done.run();
    } else {
      appliedWaiters.merge(
          index,
          done,
          (first, second) ->
              () -> {
                first.run();
                second.run();
              });
    }
  }

  @Override
  public List<Membership> memberships() {
    return List.of();
  }

  @Override
  public List<MemberRecord> members() {
    return cluster.names().stream()
        .map(member -> new MemberRecord(member, "id-" + member, List.of("http://" + member + ":1")))
        .toList();
  }

  @Override
  public List<String> voters() {
    return cluster.names();
  }

  @Override
  public List<String> answeringVoters() {
    if (!leadership.isLeader()) {
      return List.of();
    }
    List<String> chosen = answering;
    return chosen == null ? cluster.names() : chosen;
  }

  @Override
  public Status status() {
    return new Status(
        leadership.term(),
        cluster.committed(),
        cluster.committed(),
        applied,
        0,
        state.stateHash(),
        revision(),
        stateBytes);
  }

  @Override
  public LogPosition lastEntry() {
    return new LogPosition(leadership.term(), cluster.committed());
  }

  @Override
  public long metric(EngineMetric metric) {
    return switch (metric) {
      case ROCKSDB_LIVE_DATA_BYTES -> status().stateBytes();
      case DISK_FREE_BYTES -> 1;
      default -> 0;
    };
  }

  @Override
  public ReplicatedLog log() {
    return this;
  }

  @Override
  public ReplicatedState state() {
    return this;
  }

  @Override
  public ReplicaMaintenance maintenance() {
    return this;
  }

  @Override
  public HashSamples hashSamples() {
    return new HashSamples(0, Map.of());
  }

  @Override
  public long stateHash() {
    return status().stateHash();
  }

  @Override
  public boolean leadsInRaft() {
    return leadership.isLeader();
  }

  @Override
  public boolean followsLeader() {
    return !leadership.isLeader() && leadership.leader() != null;
  }

  @Override
  public long revision() {
    return revision;
  }

  @Override
  public KeyReadTransaction openKeys() {
    synchronized (readGate) {
      while (areReadsHeld && !isClosed) {
        try {
          readGate.wait();
        } catch (InterruptedException e) {
          throw new StateStoreException("interrupted", e);
        }
      }
    }
    synchronized (keys) {
      return new FakeKeyReadTransaction(keys.copy());
    }
  }

  @Override
  public long keysAbout(KeyBounds range) {
    synchronized (keys) {
      return range.isEmpty() ? 0 : keys.count(range, keys.revision());
    }
  }

  @Override
  public void whenReadAhead(KeyBounds range, Runnable done) {
    readAhead.add(range);
    done.run();
  }

  @Override
  public void whenPurged(long revision, Consumer<Boolean> done) {
    synchronized (scrubWaiters) {
      if (isScrubbingHeld) {
        scrubWaiters.add(() -> done.accept(true));
        return;
      }
    }
    done.accept(true);
  }

  @Override
  public LockTable locks() {
    return state.locks();
  }

  @Override
  public void onKeyChange(KeyListener listener) {
    keyListener = listener;
  }

  @Override
  public List<AlarmRecord> alarms() {
    return alarms;
  }

  @Override
  public int clusterVersion() {
    return clusterVersion;
  }

  @Override
  public void defragment() {
    if (isDiskFull) {
      throw new StateStoreException("a test says that the disk is full");
    }
    if (defragmentedBytes >= 0) {
      stateBytes = defragmentedBytes;
    }
    defragmentations.incrementAndGet();
  }

  @Override
  public StateCopy copyState() {
    if (isDiskFull) {
      throw new StateStoreException("a test says that the disk is full");
    }
    synchronized (keys) {
      return new FakeStateCopy(state.leases(), keys.copy());
    }
  }

  @Override
  public boolean transferLeadership(String member) {
    boolean isLeader = leadership.isLeader();
    if (isLeader) {
      cluster.elect(member);
    }
    return isLeader;
  }

  @Override
  public void resign(Duration timeout) {
    List<String> names = cluster.names();
    if (!timeout.isZero() && leadership.isLeader() && names.size() > 1) {
      cluster.elect(names.get((names.indexOf(name) + 1) % names.size()));
    }
  }

  @Override
  public void close(Duration transferMax) {
    close();
  }

  @Override
  public void close() {
    isClosed = true;
    thread.shutdownNow();
  }

  private final class KeyChanges implements KeyListener {
    @Override
    public void changed(long revision, List<KeyEvent> events) {
      committed.add(() -> keyListener.changed(revision, events));
    }

    @Override
    public void deletedAttached(long revision, long leaseId) {
      committed.add(() -> keyListener.deletedAttached(revision, leaseId));
    }

    @Override
    public void compacted(long revision) {
      committed.add(() -> keyListener.compacted(revision));
    }
  }
}
