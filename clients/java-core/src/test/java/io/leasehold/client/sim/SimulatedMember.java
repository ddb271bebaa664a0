package io.leasehold.client.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.leasehold.api.etcdserverpb.LeaseGrantRequest;
import io.leasehold.api.etcdserverpb.LeaseGrantResponse;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveRequest;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveResponse;
import io.leasehold.api.etcdserverpb.LeaseRevokeRequest;
import io.leasehold.api.etcdserverpb.LeaseRevokeResponse;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.api.etcdserverpb.TxnResponse;
import io.leasehold.api.etcdserverpb.WatchRequest;
import io.leasehold.api.v1.LockRequest;
import io.leasehold.api.v1.RenewBatchRequest;
import io.leasehold.api.v1.RenewBatchResponse;
import io.leasehold.client.Bytes;
import io.leasehold.client.KeyEntry;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LeaseIds;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.command.RevokeCause;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.key.KeyRefusal;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lessor.LessorListener;
import io.leasehold.core.state.LeaseStateMachine;
import io.leasehold.core.state.MemoryStore;
import io.leasehold.core.state.RestoreMarker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * Answers the client's messages from lease-core's state machine, and expires leases on virtual
 * time. Guarded by its own monitor.
 */
public final class SimulatedMember {
  public static final Status NO_LEASE =
      Status.NOT_FOUND.withDescription("etcdserver: requested lease not found");

  private final VirtualTime time;
  private final Map<Long, Long> deadlines = new TreeMap<>();

  /** The watches and the keys that streams report on. */
  private final List<Subscription> subscriptions = new ArrayList<>();

  private long lastLease = 0x100;
  private long lastWatcher;
  private long lastIndex;
  private boolean isSuspended;
  final AtomicLong incarnation = new AtomicLong();
  MemoryStore store;
  LeaseStateMachine machine;

  /** Represents the member's end of a call. */
  public interface Peer {
    void send(Message response);

    boolean isOpen();
  }

  /** Reports changes to a peer. */
  public interface Subscription {
    Peer peer();

    /** Sends what is new; returns false at the end. */
    boolean publish();

    /** Returns whether this is a watch of a key, or a waiter that the key may be ahead of. */
    boolean waitsFor(ByteArray key);

    /** Returns whether the acquire or release of a key can give this something to send. */
    default boolean dependsOn(ByteArray lockKey) {
      return true;
    }

    boolean isWatch();

    default boolean isWaiting() {
      return true;
    }
  }

  public SimulatedMember(VirtualTime time) {
    this.time = time;
    restore(new MemoryStore(), 1);
  }

  public synchronized MemoryStore backup() {
    return store.copy();
  }

  /**
   * Starts a new incarnation, whose leases begin their TTL again. The streams of the former one
   * fall silent.
   */
  public synchronized void restore(MemoryStore backup, long revision) {
    subscriptions.clear();
    incarnation.incrementAndGet();
    store = backup.copy();
    store.restored(new RestoreMarker(0, 0));
    machine = new LeaseStateMachine(store, store.keys(), LessorListener.NONE, KeyListener.NONE);
    machine.reload();
    apply(new Command.SetClusterVersion(ClusterVersion.NEWEST));
    apply(new Command.CompleteRestore(revision));
    deadlines.clear();
    machine.leases().forEach(this::renew);
  }

  /** Applies a command, and throws a refusal as a status. */
  synchronized Outcome apply(Command command) {
    long millis = time.nanoTime() / 1_000_000;
    Outcome outcome =
        machine.apply(++lastIndex, 1, millis, List.of(LoggedCommand.of(command))).get(0);
    if (outcome instanceof Outcome.KeysRefused refused) {
      assertThat(refused.why()).isEqualTo(KeyRefusal.LEASE_NOT_FOUND);
      throw NO_LEASE.asRuntimeException();
    } else if (outcome instanceof Outcome.LeaseExists) {
      throw Status.FAILED_PRECONDITION
          .withDescription("etcdserver: lease already exists")
          .asRuntimeException();
    }
    ByteArray lockKey = lockKeyOf(command);
    publishTo(one -> lockKey == null || one.dependsOn(lockKey));
    return outcome;
  }

  private static ByteArray lockKeyOf(Command command) {
    if (command instanceof Command.Acquire acquire) {
      return acquire.key();
    }
    return command instanceof Command.Release release ? release.key() : null;
  }

  /** Serves one request, or one item of a batch of locks. */
  public synchronized void serve(Message request, Peer peer) {
    if (request instanceof LockRequest lock) {
      new ServedLock(this, peer, lock).serve();
    } else if (request instanceof WatchRequest watch) {
      subscribe(new ServedWatch(this, peer, ++lastWatcher, watch.getCreateRequest()));
    } else {
      peer.send(answer(request).build());
    }
  }

  private Message.Builder answer(Message request) {
    if (request instanceof TxnRequest txn) {
      return transact(KeyCalls.transaction(txn));
    } else if (request instanceof RangeRequest read) {
      return transact(Transaction.of(KeyCalls.range(read)))
          .getResponses(0)
          .getResponseRange()
          .toBuilder()
          .setHeader(header());
    } else if (request instanceof PutRequest put) {
      TxnResponse.Builder done = transact(Transaction.of(KeyCalls.put(put)));
      return done.getResponses(0).getResponsePut().toBuilder().setHeader(done.getHeader());
    } else if (request instanceof LeaseGrantRequest grant) {
      long id = grant(grant.getID() == 0 ? ++lastLease : grant.getID(), grant.getTTL());
      return LeaseGrantResponse.newBuilder().setID(id).setTTL(grant.getTTL());
    } else if (request instanceof LeaseRevokeRequest revoke) {
      if (!hasLease(revoke.getID())) {
        throw NO_LEASE.asRuntimeException();
      }
      endLease(revoke.getID());
      return LeaseRevokeResponse.newBuilder();
    } else if (request instanceof LeaseTimeToLiveRequest query) {
      var response = LeaseTimeToLiveResponse.newBuilder().setTTL(hasLease(query.getID()) ? 1 : -1);
      store
          .keys()
          .forEachAttached(
              query.getID(),
              key -> {
                response.addKeys(KeyCalls.field(key));
                return true;
              });
      return response;
    } else if (request instanceof LeaseKeepAliveRequest one) {
      long ttlMillis =
          renew(RenewBatchRequest.newBuilder().addLeaseIds(one.getID()).build()).getTtlMillis();
      return LeaseKeepAliveResponse.newBuilder().setID(one.getID()).setTTL(ttlMillis / 1000);
    }
    return renew((RenewBatchRequest) request);
  }

  private TxnResponse.Builder transact(Transaction txn) {
    return KeyCalls.response(((Outcome.Transacted) apply(new Command.Transact(txn))).result())
        .setHeader(header());
  }

  ResponseHeader header() {
    return ResponseHeader.newBuilder().setRevision(machine.revision()).build();
  }

  private RenewBatchResponse.Builder renew(RenewBatchRequest batch) {
    var response = RenewBatchResponse.newBuilder().setSequence(batch.getSequence());
    for (long id : batch.getLeaseIdsList()) {
      Lease lease = machine.leases().get(id);
      if (lease == null) {
        response.addNotFound(id);
      } else if (lease.areRenewalsStopped()) {
        response.addUndecided(id);
      } else {
        renew(lease);
        long least = response.getTtlMillis();
        response.setTtlMillis(least == 0 ? lease.ttlMillis() : Math.min(least, lease.ttlMillis()));
      }
    }
    return response;
  }

  void renew(Lease lease) {
    long nanos = lease.ttlMillis() * 1_000_000;
    deadlines.put(lease.id(), time.nanoTime() + nanos);
    time.after(nanos, this::expire);
  }

  /** Ends the leases whose time is over. */
  public synchronized void expire() {
    deadlines.keySet().stream()
        .filter(id -> deadlines.get(id) <= time.nanoTime())
        .toList()
        .forEach(this::endLease);
  }

  /** Postpones the expiry of all leases, unknown to the client, as a new leader does. */
  public synchronized void extendLeases(Duration more) {
    deadlines.replaceAll((id, nanos) -> nanos + more.toNanos());
    deadlines.values().forEach(nanos -> time.after(nanos - time.nanoTime(), this::expire));
  }

  void subscribe(Subscription subscription) {
    if (!endsAfterPublishing(subscription)) {
      subscriptions.add(subscription);
    }
  }

  synchronized void cancelWatcher(long id) {
    subscriptions.removeIf(one -> one instanceof ServedWatch watch && watch.id == id);
  }

  private void publishTo(Predicate<Subscription> affected) {
    subscriptions.removeIf(one -> affected.test(one) && endsAfterPublishing(one));
  }

  private boolean endsAfterPublishing(Subscription subscription) {
    return !subscription.peer().isOpen() || (!isSuspended && !subscription.publish());
  }

  /** Suspends or resumes the delivery of watch events, grants and losses. */
  public synchronized void suspend(boolean is) {
    isSuspended = is;
    publishTo(one -> true);
  }

  public synchronized int count(Predicate<Subscription> which) {
    return (int) subscriptions.stream().filter(one -> one.peer().isOpen()).filter(which).count();
  }

  // What other clients do and see.

  public synchronized boolean hasLease(long id) {
    return machine.leases().get(id) != null;
  }

  public synchronized long grant(long seconds) {
    return grant(++lastLease, seconds);
  }

  private long grant(long id, long seconds) {
    apply(new Command.Grant(id, seconds * 1000));
    renew(machine.leases().get(id));
    return id;
  }

  public synchronized long leaseCount() {
    return machine.leases().size();
  }

  public synchronized void endLease(long id) {
    deadlines.remove(id);
    apply(new Command.Revoke(LeaseIds.of(id), RevokeCause.REQUESTED, Command.NOT_FENCED));
  }

  public synchronized void put(String key, String value) {
    put(key, value, 0);
  }

  public synchronized void put(String key, String value, long lease) {
    transact(
        Transaction.of(
            new TxnOp.Put(ByteArray.utf8(key), ByteArray.utf8(value), lease, false, false, false)));
  }

  /** Lets another client take a lock for good, with the key NAME/beef. */
  public synchronized void occupy(String name) {
    if (!hasLease(0xbeef)) {
      apply(new Command.Grant(0xbeef, Duration.ofDays(365).toMillis()));
      renew(machine.leases().get(0xbeef));
    }
    put(name + "/beef", "", 0xbeef);
  }

  /** Joins the queue of a name as a client of etcd does, and returns the key. */
  public synchronized String joinByRecipe(String name, String value) {
    long lease = grant(600);
    String key = name + "/" + Long.toHexString(lease);
    put(key, value, lease);
    return key;
  }

  public synchronized void delete(String key) {
    transact(Transaction.of(new TxnOp.DeleteRange(KeyBounds.single(ByteArray.utf8(key)), false)));
  }

  public synchronized void compact() {
    if (store.keys().compactedRevision() < machine.revision()) {
      apply(new Command.Compact(machine.revision()));
    }
  }

  /** Asks the holder of a lock to hand over; with a deadline unless that is zero. */
  public synchronized void handOver(String name, String reason, Duration within) {
    KeyEntry holder = queue(name + "/").get(0);
    apply(
        new Command.HandOver(
            ByteArray.utf8(name),
            holder.leaseId(),
            holder.createRevision(),
            0,
            reason,
            within.toMillis()));
    if (!within.isZero()) {
      time.after(
          within.toNanos(),
          () ->
              apply(
                  new Command.StopRenewals(
                      holder.leaseId(),
                      ByteArray.wrap(holder.key().toArray()),
                      holder.createRevision())));
    }
  }

  /** Returns the keys under a prefix, the oldest first. */
  public synchronized List<KeyEntry> queue(String prefix) {
    List<KeyEntry> all = new ArrayList<>();
    store
        .keys()
        .forEach(
            KeyBounds.prefix(ByteArray.utf8(prefix)),
            machine.revision(),
            one ->
                all.add(
                    new KeyEntry(
                        Bytes.copyOf(one.key().array()),
                        Bytes.copyOf(one.value().array()),
                        one.createRevision(),
                        one.modRevision(),
                        one.version(),
                        one.leaseId())));
    all.sort(Comparator.comparingLong(KeyEntry::createRevision));
    return all;
  }
}
