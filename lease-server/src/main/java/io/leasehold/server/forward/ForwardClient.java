package io.leasehold.server.forward;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.leasehold.raft.Leadership;
import io.leasehold.server.route.LeaderOperations;
import io.leasehold.server.route.PendingCommands;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Forwards requests to other members, mostly to the leader, over one pair of streams each.
 *
 * <p>A stream to a member that does not lead any more is closed, so that its requests are retried
 * elsewhere. Any thread.
 */
public final class ForwardClient implements AutoCloseable {
  private final Function<String, Channel> channels;
  private final PendingCommands pending;
  private final Executor afterReads;
  private final ForwardObserver observer;

  @GuardedBy("this")
  private final Map<String, RemoteLeader> leaders = new HashMap<>();

  @GuardedBy("this")
  private boolean isClosed;

  /**
   * @param channels gives the channel to the peer port of the member of that name
   * @param pending notified of commands that were refused, and of streams that ended
   * @param afterReads runs a task once the calling event loop has read what else has arrived
   */
  public ForwardClient(
      Function<String, Channel> channels,
      PendingCommands pending,
      Executor afterReads,
      ForwardObserver observer) {
    this.channels = channels;
    this.pending = pending;
    this.afterReads = afterReads;
    this.observer = observer;
  }

  /** Returns the streams to a member, opening them if need be. */
  public synchronized LeaderOperations to(String memberName) {
    RemoteLeader known = leaders.get(memberName);
    if (known != null && known.isOpen()) {
      return known;
    }
    if (known != null) {
      known.close("one of the two streams to the leader has ended");
    }
    RemoteLeader leader = new RemoteLeader(pending, afterReads, observer);
    leaders.put(memberName, leader);
    if (isClosed) {
      leader.close("the member is stopping");
      return leader;
    }
    Channel channel = channels.apply(memberName);
    if (channel instanceof ManagedChannel managed) {
      // The member may have just returned: skip the reconnect backoff.
      managed.resetConnectBackoff();
    }
    leader.open(channel);
    return leader;
  }

  /**
   * Closes every stream that does not go to the leader. Closes none while no leader is known: after
   * a late heartbeat, a follower may find the same leader again in the same term.
   */
  public void leadershipChanged(Leadership leadership) {
    if (leadership.leader() == null) {
      return;
    }
    Map<String, RemoteLeader> obsolete;
    synchronized (this) {
      obsolete = new HashMap<>(leaders);
      obsolete.remove(leadership.leader());
      leaders.keySet().removeAll(obsolete.keySet());
    }
    obsolete.forEach((name, streams) -> streams.close(name + " is no longer the leader"));
  }

  @Override
  public void close() {
    Map<String, RemoteLeader> open;
    synchronized (this) {
      isClosed = true;
      open = new HashMap<>(leaders);
      leaders.clear();
    }
    open.values().forEach(streams -> streams.close("the member is stopping"));
  }
}
