package io.leasehold.jepsen.workload;

import io.leasehold.client.LeaseClient;
import io.leasehold.harness.Cleanup;
import io.leasehold.jepsen.client.Client;
import io.leasehold.jepsen.client.Connections;
import io.leasehold.jepsen.client.LeaseKeeper;
import io.leasehold.jepsen.client.LeaseKeeper.Manner;
import io.leasehold.jepsen.client.MemberChoice;
import io.leasehold.jepsen.client.ProcessNumbers;
import io.leasehold.jepsen.client.RecordedWatch;
import io.leasehold.jepsen.client.RunClock;
import io.leasehold.jepsen.client.WatchPlan;
import io.leasehold.jepsen.trace.Entry;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Starts and stops a workload's clients, and records their operations in the trace. Also runs lease
 * keepers, and tracks the leases that must outlive the run. Thread-safe, except that a single
 * thread starts and closes it.
 */
public final class WorkloadContext implements AutoCloseable {
  /** The TTL of unrenewed leases that must still exist at the end. */
  static final long LASTING_TTL_SECONDS = 3600;

  private static final Duration DEADLINE = Duration.ofSeconds(3);

  /** Short enough to fail over before a five-second lease expires. */
  private static final Duration RENEWAL_DEADLINE = Duration.ofSeconds(1);

  private static final long END_MILLIS_MAX = 15_000;

  private final Connections connections;
  private final RunClock clock;
  private final ProcessNumbers processes = new ProcessNumbers();
  private final long seed;
  private final boolean listsAreLinearizable;
  private final Consumer<? super Entry> trace;
  private final AtomicLong values = new AtomicLong();
  private final AtomicLong streams = new AtomicLong();
  private final Set<Long> lasting = ConcurrentHashMap.newKeySet();
  private final List<Thread> clients = new ArrayList<>();
  private final List<LeaseKeeper> keepers = new ArrayList<>();
  private volatile boolean isOver;

  /**
   * Creates an instance with no clients running.
   *
   * @param seed for all random choices
   * @param listsAreLinearizable whether these members list leases linearizably
   * @param trace receives every entry, on any thread
   */
  public WorkloadContext(
      Connections connections,
      RunClock clock,
      long seed,
      boolean listsAreLinearizable,
      Consumer<? super Entry> trace) {
    this.connections = connections;
    this.clock = clock;
    this.seed = seed;
    this.listsAreLinearizable = listsAreLinearizable;
    this.trace = trace;
  }

  /** What a client does once, and then again. */
  interface Turn {
    void take(WorkloadClient client) throws InterruptedException;
  }

  public List<String> members() {
    return connections.members();
  }

  RunClock clock() {
    return clock;
  }

  boolean isOver() {
    return isOver;
  }

  /** Returns a Java client of some members. Its requests are not recorded. */
  LeaseClient javaClient(List<String> members) {
    return connections.javaClient(members);
  }

  public Op record(Op op) {
    trace.accept(op);
    return op;
  }

  public void record(Entry entry) {
    trace.accept(entry);
  }

  /** Returns a value that no other request of the run writes. */
  String value() {
    return "v" + values.incrementAndGet();
  }

  /** Returns a number that no other caller got. */
  long next() {
    return values.incrementAndGet();
  }

  public Request.ListLeases listOfLeases() {
    return new Request.ListLeases(listsAreLinearizable);
  }

  /** This lease must be there at the end. */
  void lasts(long leaseId) {
    lasting.add(leaseId);
  }

  /** The leases that must be there at the end. */
  public Set<Long> lasting() {
    return Set.copyOf(lasting);
  }

  /** Returns a client that starts at the given member and switches after each failure. */
  public Client movingOn(int first) {
    return client(MemberChoice.movingOn(members(), first));
  }

  /** Returns a client that asks one member, whatever happens. */
  public Client pinned(String member) {
    return client(MemberChoice.pinned(member));
  }

  private Client client(MemberChoice choice) {
    return new Client(connections, choice, DEADLINE, processes, clock);
  }

  /** Starts a client that begins at the given member and switches after each failure. */
  void startClient(String name, int first, Turn turn) {
    startClient(name, movingOn(first), turn);
  }

  /** Starts several clients, each beginning at a different member. */
  void startClients(int clients, String name, Turn turn) {
    for (int i = 0; i < clients; i++) {
      startClient(name + "-" + i, i, turn);
    }
  }

  /** Starts one client pinned to each member. */
  void startPinnedClients(String name, Turn turn) {
    for (String member : members()) {
      startClient(name + "-" + member, pinned(member), turn);
    }
  }

  private void startClient(String name, Client connection, Turn turn) {
    WorkloadClient client = new WorkloadClient(this, connection, random(name));
    Thread thread = new Thread(() -> act(client, turn), name);
    thread.setDaemon(true);
    clients.add(thread);
    thread.start();
  }

  private void act(WorkloadClient client, Turn turn) {
    try {
      while (!isOver) {
        turn.take(client);
      }
    } catch (InterruptedException e) {
      // The workload was stopped while this client slept.
      Thread.currentThread().interrupt();
    }
  }

  /** Returns a keeper of leases that starts with the given member. */
  LeaseKeeper keeper(int first, Consumer<? super Op> listener) {
    return keeper(
        Manner.ONE_BY_ONE, MemberChoice.movingOn(members(), first), RENEWAL_DEADLINE, listener);
  }

  private LeaseKeeper keeper(
      Manner manner, MemberChoice choice, Duration deadline, Consumer<? super Op> listener) {
    LeaseKeeper keeper =
        new LeaseKeeper(
            manner,
            connections,
            choice,
            deadline,
            processes,
            clock,
            op -> {
              record(op);
              listener.accept(op);
            });
    keepers.add(keeper);
    return keeper;
  }

  LeaseKeeper keeper(int first) {
    return keeper(first, op -> {});
  }

  /** Returns a keeper that renews in batches, and starts with the given member. */
  LeaseKeeper batchingKeeper(int first) {
    return keeper(
        Manner.IN_BATCHES, MemberChoice.movingOn(members(), first), RENEWAL_DEADLINE, op -> {});
  }

  /** Returns a keeper that renews in batches through one member, with the given timeout. */
  LeaseKeeper patientBatchingKeeper(String member, Duration patience) {
    return keeper(Manner.IN_BATCHES, MemberChoice.pinned(member), patience, op -> {});
  }

  public RecordedWatch watch(String member, WatchPlan plan) {
    return watch(member, plan, RecordedWatch.Reading.ALL_THE_TIME);
  }

  RecordedWatch watch(String member, WatchPlan plan, RecordedWatch.Reading reading) {
    return new RecordedWatch(
        streams.incrementAndGet(), connections, member, plan, reading, clock, trace);
  }

  Random random(String purpose) {
    return new Random(seed * 31 + purpose.hashCode());
  }

  /** Stops all clients and keepers and waits for them. Their in-flight operations are recorded. */
  @Override
  public void close() {
    if (isOver) {
      return;
    }
    isOver = true;
    Cleanup all = new Cleanup();
    // In-flight calls have a deadline; only sleeping clients are woken.
    clients.forEach(thread -> all.attempt(() -> endResting(thread)));
    keepers.forEach(keeper -> all.attempt(keeper::close));
    all.finish("the workload did not end");
  }

  private static void endResting(Thread thread) throws InterruptedException {
    thread.interrupt();
    thread.join(END_MILLIS_MAX);
    if (thread.isAlive()) {
      throw new IllegalStateException(thread.getName() + " does not end");
    }
  }
}
