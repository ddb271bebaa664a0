import io.leasehold.client.Bytes;
import io.leasehold.client.Condition;
import io.leasehold.client.DistributedLock;
import io.leasehold.client.GrantedLease;
import io.leasehold.client.HeldTask;
import io.leasehold.client.Hold;
import io.leasehold.client.KeptLease;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeadOptions;
import io.leasehold.client.LeaderView;
import io.leasehold.client.Leadership;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseEvent;
import io.leasehold.client.LeaseState;
import io.leasehold.client.LossReason;
import io.leasehold.client.OnLoss;
import io.leasehold.client.Operation;
import io.leasehold.client.Registration;
import io.leasehold.client.ServiceInstance;
import io.leasehold.client.ServiceRegistry;
import io.leasehold.client.ServiceView;
import io.leasehold.client.Session;
import io.leasehold.client.Txn;
import io.leasehold.client.TxnResult;
import io.leasehold.client.WatchEvent;
import io.leasehold.client.Watcher;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * A user's program. It is compiled against the last release of the client, and run with this one.
 */
public final class ReleasedProgram {
  private static final Duration TTL = Duration.ofSeconds(10);

  private ReleasedProgram() {}

  public static void main(String[] arguments) throws Exception {
    try (LeaseClient client =
        LeaseClient.builder(arguments[0])
            .requestTimeout(Duration.ofSeconds(20))
            .connectTimeout(Duration.ofSeconds(5))
            .clockDrift(0.01)
            .build()) {
      useKeys(client);
      useLeases(client);
      try (Session session = client.openSession(TTL, OnLoss.STAY_LOST)) {
        useLocks(session);
        useSharedLocks(session);
      }
      standForElection(client);
      registerAndDiscover(client);
      require(!client.cluster().members().isEmpty(), "there are members");
      require(client.cluster().reports().get(0).isHealthy(), "the first member is healthy");
      require(client.statistics().streamsOpened() > 0, "leases were renewed");
    }
  }

  private static void require(boolean isSo, String what) {
    if (!isSo) {
      throw new AssertionError("not so: " + what);
    }
  }

  private static <E> E await(BlockingQueue<E> events, Predicate<E> wanted) throws Exception {
    while (true) {
      E event = events.poll(20, TimeUnit.SECONDS);
      require(event != null, "an event comes in time");
      if (wanted.test(event)) {
        return event;
      }
    }
  }

  private static void useKeys(LeaseClient client) throws Exception {
    Bytes key = Bytes.of("released/key");
    BlockingQueue<WatchEvent> heard = new LinkedBlockingQueue<>();
    long revision = client.keys().put(key, Bytes.of("one"));
    try (Watcher watcher = client.watches().watch(KeyRange.of(key), revision, heard::add)) {
      WatchEvent event = await(heard, any -> true);
      require(
          event instanceof WatchEvent.Changed changed && !changed.changes().get(0).isDeletion(),
          "the watch tells of the key");
      require(client.keys().getAsync(key).get().isPresent(), "the key is read");
      TxnResult result =
          client
              .keys()
              .commit(
                  Txn.when(Condition.modifiedAt(key, revision))
                      .then(new Operation.Delete(KeyRange.of(key)))
                      .otherwise(Operation.Read.of(KeyRange.of(key))));
      require(result.succeeded(), "the transaction finds the key as it was written");
      require(client.keys().get(key).isEmpty(), "the key is deleted");
    }
  }

  private static void useLeases(LeaseClient client) throws Exception {
    BlockingQueue<LeaseEvent> heard = new LinkedBlockingQueue<>();
    GrantedLease lease = client.leases().grant(TTL);
    try (KeptLease kept = client.leases().keepAlive(lease, heard::add)) {
      require(kept.state() == LeaseState.ALIVE, "the lease is alive");
      require(client.leases().timeToLive(lease.id(), true).isPresent(), "the cluster has it");
      client.leases().revoke(lease.id());
      LeaseEvent last = await(heard, event -> event instanceof LeaseEvent.Lost);
      LossReason reason = ((LeaseEvent.Lost) last).reason();
      switch (reason) {
        case REVOKED:
          break;
        default:
          throw new AssertionError("lost for another reason: " + reason);
      }
    }
  }

  private static void useLocks(Session session) throws Exception {
    DistributedLock lock = session.lock("released-lock");
    lock.lock();
    try {
      require(lock.isHeldByCurrentThread() && lock.fencingToken() > 0, "the lock is held");
      require(lock.tryLock(1, TimeUnit.SECONDS), "the lock is reentrant");
      lock.unlock();
      require(lock.key().isPresent() && !lock.remaining().isZero(), "it is still held");
    } finally {
      lock.unlock();
    }
    require("done".equals(lock.runWhileHeld(hold -> "done")), "work returns its result");
    require(!lock.isHeld(), "the lock is given back");
  }

  private static void useSharedLocks(Session session) throws Exception {
    try (Hold one = session.readWriteLock("released-rw").read();
        Hold other = session.readWriteLock("released-rw").read()) {
      require(one.isHeld() && other.isHeld(), "readers share a lock");
      require(
          session.readWriteLock("released-rw").tryWrite(Duration.ZERO).isEmpty(),
          "a writer waits for readers");
    }
    try (Hold permit = session.semaphore("released-permits", 2).acquire()) {
      require(permit.runWhileHeld(hold -> permit.fencingToken() > 0), "work runs under a permit");
    }
  }

  private static void standForElection(LeaseClient client) throws Exception {
    BlockingQueue<Hold> terms = new LinkedBlockingQueue<>();
    HeldTask<Exception> work =
        hold -> {
          terms.add(hold);
          hold.atRisk().join();
        };
    try (Leadership leadership =
            client.lead("released-election", LeadOptions.defaults().ttl(TTL).value("me"), work);
        LeaderView view = client.observe("released-election", leader -> {})) {
      Hold first = await(terms, any -> true);
      require(leadership.isLeader(), "the candidate leads");
      first.close();
      require(await(terms, any -> true).fencingToken() > first.fencingToken(), "it leads again");
      require(view.leader().isEmpty() || view.leader().get().value().equals("me"), "it leads");
    }
  }

  private static void registerAndDiscover(LeaseClient client) {
    ServiceRegistry registry = client.registry("released-services/");
    ServiceInstance instance = new ServiceInstance("web", "1", "10.0.0.7:8080");
    try (Registration registration = registry.register(instance, TTL);
        ServiceView view = registry.discover("web", instances -> {})) {
      require(registration.isRegistered(), "the instance is registered");
      require(view.instances().equals(List.of(instance)), "the instance is found");
    }
  }
}
