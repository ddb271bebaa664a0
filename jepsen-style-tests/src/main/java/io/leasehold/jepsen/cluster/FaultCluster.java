package io.leasehold.jepsen.cluster;

import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.client.LeaseClient;
import io.leasehold.harness.HarnessException;
import io.leasehold.harness.ManagedMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Controls a cluster of real members and injects faults into it. Members keep their names, {@code
 * n1} and so on, for the cluster's lifetime.
 *
 * <p>Thread-safe: clients query while a nemesis injects faults. Changes to one member are mutually
 * exclusive. Closing stops everything that was started, in any state, and is idempotent.
 *
 * <p>Failures throw {@link HarnessException}; operations outside the capabilities throw {@link
 * UnsupportedOperationException}.
 */
public interface FaultCluster extends AutoCloseable {
  /** Returns the names of all members, running or not, in order. */
  List<String> members();

  Set<Capability> capabilities();

  /** Returns a member's client endpoint, regardless of partitions between members. */
  HostPort clientEndpoint(String member);

  /** Returns the clients' TLS configuration; null for plain text. */
  default @Nullable SslContext tlsOfClients() {
    return null;
  }

  /** Gives a Java client the same TLS configuration, once {@link #tlsOfClients} was called. */
  default LeaseClient.Builder secure(LeaseClient.Builder client) {
    return client;
  }

  /** Starts every member that does not run and waits until the cluster serves. */
  void start();

  /** Starts a member with further flags and returns at once; no effect when it runs. */
  void start(String member, String... furtherFlags);

  /** Stops a member gracefully and returns its exit code; kills it when it takes too long. */
  int stop(String member);

  /** As a crash would: no signal handler, no flush. No effect when it does not run. */
  void kill(String member);

  /** Freezes a member. No effect when it does not run. */
  void pause(String member);

  /** Resumes a paused member. No effect if it is not paused. */
  void resume(String member);

  /** A frozen member runs. */
  boolean isRunning(String member);

  /** Tells whether the system holds the member's process. */
  boolean isPaused(String member);

  /** Requests a member's status and leader. Throws gRPC's exception if the call fails. */
  StatusResponse status(String member);

  /**
   * Requests the hash of a member's applied state. Hashes are comparable only for the same server
   * program and index. Throws gRPC's exception if the call fails.
   */
  long hash(String member);

  /** Returns the member that says it leads, in the latest term when several do. */
  Optional<String> leader();

  /**
   * Requests a leadership transfer to another member; returns whether the leader reports success.
   */
  boolean moveLeader(String leader, String target);

  /** Waits until all running members follow one leader that is running; throws when they do not. */
  void awaitReady(Duration max);

  /**
   * Registers a listener for unexpected member exits, called on a system thread. Earlier exits are
   * not reported.
   */
  void onUnexpectedEnd(ManagedMember.UnexpectedEnd listener);

  /** Whether all running members follow one leader now. */
  boolean isReady();

  /**
   * Returns the names of spare members. They run only while they belong to the cluster, and no
   * client knows of them.
   */
  List<String> spares();

  /**
   * Adds a member or a spare, which votes once it was started and has caught up. No effect if it
   * belongs to the cluster. Throws gRPC's exception when that is refused.
   */
  void add(String member);

  /** Removes a member or a spare, as above. */
  void remove(String member);

  /**
   * Replaces a member once its replacement has started and caught up. Returns whether that is
   * complete.
   */
  boolean replace(String former, String successor);

  /** Whether a member or a spare belongs to the cluster and votes. */
  boolean votes(String member);

  Path dataDirectory(String member);

  /** Deletes a stopped member's data. */
  void wipe(String member);

  /** Moves a stopped member's data aside and returns the new location. */
  Path setAside(String member);

  Path log(String member);

  default String lastLogLine(String member) {
    try {
      List<String> lines = Files.readAllLines(log(member));
      return lines.isEmpty() ? "(it wrote nothing)" : lines.get(lines.size() - 1);
    } catch (IOException e) {
      return e.toString();
    }
  }

  /** Returns the page of metrics that a member publishes. */
  String metrics(String member) throws IOException;

  /** Blocks exactly these directions and no others, atomically. */
  void cut(Set<DirectedPair> pairs);

  /** Lets everything through again, as it should. */
  void heal();

  /** Returns how many peer packets partitions have blocked so far. */
  long packetsCut();

  /**
   * Applies the link quality to traffic between these members and the rest, until the next call or
   * until healed. Clients are unaffected.
   */
  void degrade(Set<String> members, LinkQuality link);

  /** Returns how many packets between members were lost, slowed down or delayed by links so far. */
  long packetsDegraded();

  MemberClocks wallClock(String member);

  Syncs syncs(String member);

  /** Returns the disk of a member. */
  Disk disk(String member);

  /**
   * Undoes all remaining faults: impaired links, clocks and syncs, and paused or stopped members.
   */
  void restore();

  @Override
  void close();

  /** Injects faults into one member's dedicated file system. */
  interface Disk {
    /** Fills all free space except the given number of bytes. */
    void fill(long bytesLeft);

    long bytesFree();

    /** Releases the filled space. */
    void release();

    /**
     * Stops the file system as a power cut would: what was not synced is gone. Writes fail from now
     * on; the member is to be killed next, and {@link #powerOn} called before it starts again.
     */
    void powerCut();

    /** Mounts the file system again with what had reached the disk. The member must not run. */
    void powerOn();

    /** Whether the power was cut and is not on again. */
    boolean isOff();
  }

  /** Manipulates the clocks that one member reads. */
  interface MemberClocks {
    /** Offsets the wall clock from true time by the given seconds, immediately; 0 resets it. */
    void move(long seconds);

    /** How often the member has read a wall clock that was off. */
    long readsMoved();

    /**
     * Sets the monotonic clock further back, permanently, as a machine suspend does. Call only
     * while the member is paused, or its clock would run backwards.
     */
    void holdBack(Duration longer);

    /** How often the member has read a monotonic clock that was held back. */
    long readsHeldBack();
  }

  /** Injects delays and errors into one member's disk syncs. */
  interface Syncs {
    /** Delays every sync of the member's data by the given time. */
    void delay(Duration length);

    /** Fails every sync of the member's data with an I/O error. */
    void refuse();

    /** Lets all go on as it should. */
    void heal();

    /** How many were delayed so far. */
    long delayed();

    /** How many were refused so far. */
    long refused();
  }
}
