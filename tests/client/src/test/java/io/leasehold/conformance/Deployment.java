package io.leasehold.conformance;

import io.leasehold.client.LeaseClient;
import io.leasehold.conformance.DeployJournal.Event;
import io.leasehold.conformance.DeployJournal.Kind;
import io.leasehold.conformance.DeployRound.Fault;
import io.leasehold.conformance.DeployRound.Step;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.SqlServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Runs two instances of a shop, injects faults, and replaces the instances that exit. One thread.
 */
final class Deployment implements AutoCloseable {
  private static final int INSTANCES = 2;
  private static final String RUN = "run";
  private static final Map<String, String> LOCKS_BY_JOB =
      Map.of("payout", "payout", "report", "leader");
  private static final Duration START_MAX = Duration.ofMinutes(2);
  private static final Duration EXIT_MAX = Duration.ofSeconds(30);
  private static final Duration RESUME_MAX = Duration.ofSeconds(30);

  /** Lets a lease with the shops' TTL of 3 seconds expire, and a successor begin. */
  private static final Duration BEYOND_TTL = Duration.ofMillis(4500);

  /** How long a process may go on with stale work after its pause. */
  private static final Duration WAKE_UP = Duration.ofSeconds(1);

  /**
   * Describes the shop in one language.
   *
   * @param jobs the work that records its runs
   * @param otherWork what the shop does beside its orders and jobs
   * @param sparedJobs the jobs that a graceful stop does not interrupt
   */
  record Shop(
      String name,
      List<String> command,
      List<String> jobs,
      List<String> otherWork,
      List<DeployRound> ownRounds,
      Set<String> sparedJobs) {
    @Override
    public String toString() {
      return name;
    }
  }

  private record Instance(String name, ChildProcess process, Network network) {
    /** Ignores a failure, since an exit from within the work can come first. */
    void signal(String signal) {
      if (process.isRunning()) {
        boolean unused = HostPrograms.works("sh", "-c", "kill -s " + signal + " " + process.pid());
      }
    }
  }

  private final Shop shop;
  private final Path home;
  private final LoopbackCluster cluster;
  private final SqlServer database;
  private final DeployJournal journal;
  private final LeaseClient observer;
  private final Map<String, Instance> instances = new LinkedHashMap<>();
  private final Set<String> notedRecords = new HashSet<>();
  private int starts;

  Deployment(Shop shop, Path home, LoopbackCluster cluster, SqlServer database) throws IOException {
    this.shop = shop;
    this.home = Files.createDirectories(home);
    this.cluster = cluster;
    this.database = database;
    journal = new DeployJournal(home.resolve("journal"));
    observer = LeaseClient.builder(cluster.endpoints()).requestTimeout(START_MAX).build();
  }

  /** Plays the rounds until the shop fails to recover from one, and returns the journal. */
  List<Event> run(List<DeployRound> rounds) throws IOException, SQLException {
    database.execute(
        """
        CREATE TABLE job_run (job varchar(255), run varchar(255), PRIMARY KEY (job, run));
        CREATE TABLE payment (run text);
        CREATE TABLE shipment (id serial);
        CREATE TABLE receipt (id serial);
        CREATE TABLE account AS SELECT 1 AS id, 0 AS balance""");
    startMissingInstances();
    Conditions.await("the shop works", START_MAX, () -> hasWorkedSince(0));
    for (DeployRound round : rounds) {
      long begunNanos = System.nanoTime();
      boolean hasRecovered = play(round);
      System.out.printf("%s, %.1f s: %s%n", shop, (System.nanoTime() - begunNanos) / 1e9, round);
      noteRecords();
      noteDeposits();
      if (!hasRecovered) {
        break;
      }
    }
    String payments =
        database.execute("SELECT coalesce(string_agg(run, chr(10)), '') FROM payment");
    for (String run : payments.lines().toList()) {
      journal.note(RUN, Kind.PAID, "payout", run);
    }
    return journal.events();
  }

  private boolean play(DeployRound round) throws IOException {
    Instance victim = trap(round.work());
    if (round.isUnnoticedStop() && shop.sparedJobs().contains(round.work())) {
      journal.note(victim.name(), Kind.SPARED, round.work());
    }
    if (round.has(Fault.DATABASE_RESTART)) {
      database.restart();
    }
    List<Network> cut =
        instances.values().stream()
            .filter(it -> round.has(Fault.OUTAGE) && (round.isOutageTotal() || it.equals(victim)))
            .map(Instance::network)
            .toList();
    cut.forEach(network -> network.setDown(true));
    long cutNanos = System.nanoTime();
    for (Fault fault : round.faults()) {
      journal.note(victim.name(), Kind.INJECTED, fault.name());
    }
    disturbProcess(victim, round);
    boolean mustExit = round.has(Fault.STOP) || round.has(Fault.EXIT);
    boolean isStuck = mustExit && !Conditions.until(EXIT_MAX, () -> !victim.process().isRunning());
    if (!cut.isEmpty()) {
      Conditions.letPass(BEYOND_TTL.minusNanos(System.nanoTime() - cutNanos));
    }
    noteExits();
    journal.note(RUN, Kind.HEALED);
    cut.forEach(network -> network.setDown(false));
    return awaitRecovery() && !isStuck;
  }

  /** Returns the instance that does the next step of some work. It waits within that step. */
  private Instance trap(String work) throws IOException {
    Conditions.await(
        "all instances are ready", START_MAX, () -> journal.since(0, Kind.READY).count() == starts);
    int position = journal.events().size();
    Files.createFile(home.resolve("trap-" + work));
    Event trapped =
        Conditions.awaitValue(
            "the next " + work,
            RESUME_MAX,
            () -> journal.since(position, Kind.TRAPPED).findFirst().orElse(null));
    return instances.get(trapped.instance());
  }

  private static void disturbProcess(Instance victim, DeployRound round) {
    if (round.step() != Step.UNINTERRUPTIBLE) {
      victim.process().type(round.step().instruction);
    }
    if (round.has(Fault.STOP)) {
      Conditions.letPass(round.stopDelay());
      victim.signal("TERM");
    }
    if (round.has(Fault.PAUSE)) {
      victim.signal("STOP");
      Conditions.letPass(BEYOND_TTL);
      victim.signal("CONT");
      Conditions.letPass(WAKE_UP);
    }
    if (round.step() == Step.BLOCKING || round.step() == Step.UNATTENDED) {
      Conditions.letPass(BEYOND_TTL);
    }
    if (round.step() == Step.UNINTERRUPTIBLE) {
      Conditions.letPass(BEYOND_TTL);
      victim.process().type(round.step().instruction);
    }
  }

  private boolean awaitRecovery() throws IOException {
    int position = journal.events().size();
    startMissingInstances();
    boolean hasResumed = Conditions.until(RESUME_MAX, () -> hasWorkedSince(position));
    noteExits();
    journal.note(RUN, Kind.WAITED);
    return hasResumed;
  }

  private boolean hasWorkedSince(int position) throws IOException {
    return DeployChecker.stalledWork(journal.since(position, Kind.FINISHED).toList()).isEmpty();
  }

  private void startMissingInstances() {
    while (instances.size() < INSTANCES) {
      starts++;
      String name = shop.name() + "-" + starts;
      Network network = new Network(List.of(cluster.members()));
      ProcessBuilder builder = new ProcessBuilder(shop.command()).directory(home.toFile());
      Map<String, String> variables = builder.environment();
      variables.put("LEASE_CLIENT_ENDPOINTS", network.endpoints());
      variables.put("LEASE_CLIENT_NAME", name);
      variables.put("LEASE_CLIENT_NAMESPACE", shop.name() + "/");
      variables.put("DATABASE_URL", database.url());
      ChildProcess process = ChildProcess.start(builder, home.resolve(name + ".log"));
      instances.put(name, new Instance(name, process, network));
    }
  }

  private void noteExits() throws IOException {
    for (Instance instance : List.copyOf(instances.values())) {
      if (!instance.process().isRunning()) {
        journal.note(instance.name(), Kind.EXITED);
        instances.remove(instance.name());
        instance.network().close();
      }
    }
  }

  /** Runs after each round, since the cluster keeps only the last 64 runs of a lock. */
  private void noteRecords() throws IOException {
    for (Map.Entry<String, String> job : LOCKS_BY_JOB.entrySet()) {
      String key = shop.name() + "/" + job.getValue() + ".once/runs";
      for (String line : observer.keys().get(key).orElse("").lines().toList()) {
        if (notedRecords.add(key + line)) {
          String[] fields = line.split("\t", -1);
          String runner = fields[2].split(" ", -1)[0];
          journal.note(runner, Kind.RECORDED, job.getKey(), fields[0]);
        }
      }
    }
  }

  private void noteDeposits() throws IOException, SQLException {
    String totals =
        database.execute("SELECT balance || ' ' || (SELECT count(*) FROM receipt) FROM account");
    journal.note(RUN, Kind.COUNTED, totals);
  }

  @Override
  public void close() {
    for (Instance instance : instances.values()) {
      instance.process().close();
      instance.network().close();
    }
    observer.close();
  }
}
