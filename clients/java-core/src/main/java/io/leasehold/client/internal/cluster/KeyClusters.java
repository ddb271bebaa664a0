package io.leasehold.client.internal.cluster;

import io.leasehold.client.Bytes;
import io.leasehold.client.ClientStatistics;
import io.leasehold.client.Condition;
import io.leasehold.client.KeyRange;
import io.leasehold.client.KeyValue;
import io.leasehold.client.LossReason;
import io.leasehold.client.Operation;
import io.leasehold.client.Operation.Delete;
import io.leasehold.client.Operation.Put;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.Txn;
import io.leasehold.client.Watch;
import io.leasehold.client.internal.LockTimes;
import io.leasehold.client.internal.Namespace;
import io.leasehold.client.internal.grpc.GrpcCluster;
import io.leasehold.client.internal.grpc.GrpcHandOvers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Routes each key to one of a client's clusters by prefix. The main cluster owns all keys that
 * match no prefix. Any thread.
 */
public final class KeyClusters implements AutoCloseable {
  private static final Bytes NO_END = Bytes.copyOf(new byte[1]);

  private final Namespace namespace;
  private final ClientContext main;

  /** All but the main one, the longest prefix first. */
  private final List<Part> parts;

  private final KeyValue keys;
  private final Watch watches;

  /**
   * Describes one cluster's part of the key space.
   *
   * @param prefix the prefix of its keys, as stored in the cluster
   */
  private record Part(Bytes prefix, ClientContext core) {
    /** Returns whether some keys of a range begin with the prefix. */
    boolean isTouchedBy(KeyRange range) {
      return isBefore(range.from(), prefix.prefixEnd()) && isBefore(prefix, range.end());
    }

    /** Returns whether all keys of a range begin with the prefix. */
    boolean hasAll(KeyRange range) {
      Bytes end = prefix.prefixEnd();
      return range.from().startsWith(prefix)
          && (end.equals(NO_END)
              || (!range.end().equals(NO_END) && range.end().compareTo(end) <= 0));
    }

    private static boolean isBefore(Bytes key, Bytes end) {
      return end.equals(NO_END) || key.compareTo(end) < 0;
    }
  }

  private KeyClusters(Namespace namespace, ClientContext main, List<Part> parts) {
    this.namespace = namespace;
    this.main = main;
    this.parts = parts;
    this.keys = parts.isEmpty() ? main().keys() : new MultiClusterKeys(this);
    this.watches =
        parts.isEmpty()
            ? main().observableKeys().watches()
            : (range, from, listener) ->
                of(range).observableKeys().watches().watch(range, from, listener);
  }

  /**
   * Starts a client core for each cluster.
   *
   * @param namespace the prefix of all the client's keys
   * @param prefixes the prefixes of the additional clusters
   * @param start starts the core for a cluster's prefix, which is empty for the main cluster
   */
  public static KeyClusters start(
      String namespace, Set<String> prefixes, Function<String, ClientContext> start) {
    ClientContext main = start.apply("");
    List<Part> parts = new ArrayList<>();
    for (String prefix : prefixes) {
      parts.add(new Part(Bytes.of(prefix), start.apply(prefix)));
    }
    parts.sort(Comparator.comparingInt((Part part) -> part.prefix().size()).reversed());
    KeyClusters all = new KeyClusters(new Namespace(Bytes.of(namespace)), main, parts);
    all.cores().forEach(core -> core.belongTo(all));
    return all;
  }

  private Stream<ClientContext> cores() {
    return Stream.concat(Stream.of(main), parts.stream().map(Part::core));
  }

  /** Returns the context of the cluster that has no prefix. */
  public LockContext main() {
    return main.locks();
  }

  /** Returns the members and the health of the cluster that has no prefix. */
  public GrpcCluster mainCluster() {
    return main.cluster();
  }

  /** Returns the members and the health of the cluster that owns a lock or election. */
  public GrpcCluster clusterOfName(String name) {
    return ownerOfName(name).cluster();
  }

  public GrpcHandOvers handOversOfName(String name) {
    return ownerOfName(name).handOvers();
  }

  /** Returns the key-value API across all clusters. */
  public KeyValue keys() {
    return keys;
  }

  /** Returns the watch API across all clusters. */
  public Watch watches() {
    return watches;
  }

  /** Returns the context of the cluster that owns a key. */
  public LockContext of(Bytes key) {
    return ownerOf(key).locks();
  }

  private ClientContext ownerOf(Bytes key) {
    Bytes whole = namespace.inside(key);
    for (Part part : parts) {
      if (whole.startsWith(part.prefix())) {
        return part.core();
      }
    }
    return main;
  }

  /** Returns the context of the cluster that owns the named lock or election. */
  public LockContext ofName(String name) {
    return ownerOfName(name).locks();
  }

  private ClientContext ownerOfName(String name) {
    return ownerOf(Bytes.of(name + "/"));
  }

  /**
   * Returns the context of the cluster that owns all keys of a range.
   *
   * @throws IllegalArgumentException if they span several clusters
   */
  public LockContext of(KeyRange range) {
    if (parts.isEmpty() || range.end().size() == 0) {
      return of(range.from());
    }
    KeyRange whole = namespace.inside(range);
    Part owner = new Part(Bytes.empty(), main);
    for (Part part : parts) {
      if (part.hasAll(whole)) {
        owner = part;
        break;
      }
    }
    for (Part part : parts) {
      // A cluster with a shorter prefix has none of the owning cluster's keys.
      if (!owner.prefix().startsWith(part.prefix()) && part.isTouchedBy(whole)) {
        throw new IllegalArgumentException(
            "the keys from "
                + range.from()
                + " on are in several clusters, one of which has those of "
                + part.prefix());
      }
    }
    return owner.core().locks();
  }

  /**
   * Returns the context of the cluster that owns all keys of a transaction.
   *
   * @throws IllegalArgumentException if they span several clusters
   */
  LockContext of(Txn txn) {
    Set<LockContext> all = new HashSet<>();
    for (Condition condition : txn.conditions()) {
      all.add(of(condition.key()));
    }
    Stream.concat(txn.then().stream(), txn.otherwise().stream())
        .forEach(operation -> all.add(of(operation)));
    if (all.size() > 1) {
      throw new IllegalArgumentException("the keys of a transaction are in several clusters");
    }
    return all.isEmpty() ? main() : all.iterator().next();
  }

  private LockContext of(Operation operation) {
    if (operation instanceof Read read) {
      return of(read.range());
    } else if (operation instanceof Delete delete) {
      return of(delete.range());
    } else if (operation instanceof Put put) {
      return of(put.key());
    }
    throw new IllegalArgumentException("an operation of another kind: " + operation);
  }

  /** Adds a recorder for the locks of all clusters. */
  public void addRecorder(LockTimes.Recorder recorder) {
    cores().forEach(core -> core.locks().lockTimes().add(recorder));
  }

  /** Returns the combined statistics of all clusters. */
  public ClientStatistics statistics() {
    return cores().map(ClientContext::statistics).reduce(KeyClusters::sum).orElseThrow();
  }

  private static ClientStatistics sum(ClientStatistics one, ClientStatistics other) {
    Map<LossReason, Long> lost = new EnumMap<>(LossReason.class);
    lost.putAll(one.leasesLost());
    other.leasesLost().forEach((reason, count) -> lost.merge(reason, count, Long::sum));
    Duration roundTrips = one.renewalRoundTrips().plus(other.renewalRoundTrips());
    return new ClientStatistics(
        one.leasesKept() + other.leasesKept(),
        one.renewalsSent() + other.renewalsSent(),
        one.renewalsAnswered() + other.renewalsAnswered(),
        roundTrips,
        one.streamsOpened() + other.streamsOpened(),
        lost);
  }

  /** Closes all cores concurrently, because each may wait briefly for its cluster. */
  @Override
  public void close() {
    CompletableFuture<?>[] closing =
        parts.stream()
            .map(part -> CompletableFuture.runAsync(part.core()::close, KeyClusters::run))
            .toArray(CompletableFuture<?>[]::new);
    main.close();
    CompletableFuture.allOf(closing).join();
  }

  private static void run(Runnable task) {
    new Thread(task, "leasehold-client-closing").start();
  }
}
