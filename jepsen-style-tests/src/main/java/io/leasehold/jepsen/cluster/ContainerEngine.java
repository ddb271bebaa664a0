package io.leasehold.jepsen.cluster;

import io.leasehold.harness.HarnessException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the containers of one cluster, addressed by member name. Thread-safe, but only one thread at
 * a time may change a given member.
 *
 * <p>Failures throw {@link HarnessException}.
 */
interface ContainerEngine extends AutoCloseable {
  /** Makes the containers, volumes and network of all members, and starts them. */
  void up();

  /**
   * Creates and starts a member's container, and its volume if missing. Replaces an existing
   * container, including its output.
   *
   * @param replacesLost whether the member may rejoin although its data is lost
   */
  void recreate(String member, boolean replacesLost);

  /** Starts an existing, stopped container. */
  void start(String member);

  /** Stops a member gracefully, and kills it after the timeout. */
  void stop(String member, Duration max);

  void kill(String member);

  void pause(String member);

  void unpause(String member);

  boolean isPaused(String member);

  /**
   * Returns a future of the current container's exit code, completed on an engine thread; already
   * complete if the container has exited.
   */
  CompletableFuture<Integer> end(String member);

  /** Removes the container of a member that does not run, and its volume. */
  void remove(String member);

  /** Takes a container off the network. */
  void detach(String member);

  /** Reconnects the member under the same name, with a new address. */
  void attach(String member);

  /**
   * Returns how many packets a running container could not send since it started, for lack of a
   * route.
   */
  long unroutablePackets(String member);

  /** Returns the container's output since its creation. */
  byte[] written(String member);

  /** Removes all containers, volumes and the network, in whatever state they are. */
  @Override
  void close();
}
