package io.leasehold.client.sim;

import io.grpc.Status;
import io.leasehold.api.v1.LockRequest;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Drops, delays, repeats or refuses the requests of one client, by chance and in spells. One
 * thread.
 */
public final class RandomFaults implements Consumer<Request> {
  private static final long SECOND = 1_000_000_000;

  private enum Fault {
    DROP,
    DROP_ANSWER,
    DELAY,
    DELAY_ANSWER,
    REPEAT,
    REFUSE,
    OVERLOAD,
    BREAK
  }

  private final Random random;
  private final VirtualTime time;
  private final Map<Request.Kind, Fault> spell = new EnumMap<>(Request.Kind.class);
  private double chance;
  private long disturbedUntilNanos;

  private final Map<Object, Integer> attempts = new HashMap<>();

  public RandomFaults(Random random, VirtualTime time) {
    this.random = random;
    this.time = time;
  }

  /**
   * Begins the next spell: calm, single faults, or one fault for all requests of one or each kind.
   */
  public void change() {
    heal();
    Fault fault = any(Fault.values());
    switch (random.nextInt(6)) {
      case 0 -> chance = 0.2;
      case 1 -> spell.put(any(Request.Kind.values()), fault);
      case 2 -> Stream.of(Request.Kind.values()).forEach(kind -> spell.put(kind, fault));
      case 3 -> spell.put(Request.Kind.WATCH, Fault.REFUSE);
      default -> {}
    }
  }

  /** Silences one of some streams, and leaves all other calls alone. */
  public void silenceOne(List<SimulatedCall<?, ?>> streams) {
    if (!streams.isEmpty()) {
      streams.get(random.nextInt(streams.size())).silence();
      disturbedUntilNanos = time.nanoTime() + SimulatedNetwork.REQUEST_TIMEOUT.toNanos();
    }
  }

  public void heal() {
    spell.clear();
    chance = 0;
  }

  private <T> T any(T[] all) {
    return all[random.nextInt(all.length)];
  }

  /**
   * Returns until when a fault may keep the client from learning of a loss. A refused watch does
   * not.
   */
  public long disturbedUntilNanos() {
    return disturbedUntilNanos;
  }

  /** Returns the number of attempts of each request since the last call. */
  public List<Integer> takeAttempts() {
    List<Integer> counts = List.copyOf(attempts.values());
    attempts.clear();
    return counts;
  }

  /**
   * A repeated call sends the very same message, and a stream of locks an equal one with new
   * numbers.
   */
  private static Object identity(Object message) {
    if (!(message instanceof LockRequest lock)) {
      return System.identityHashCode(message);
    }
    return lock.hasAcquire()
        ? lock.getAcquire().toBuilder().clearAttempt().build()
        : lock.toBuilder().clearId().build();
  }

  @Override
  public void accept(Request request) {
    attempts.merge(identity(request.message()), 1, Integer::sum);
    Fault fault = random.nextDouble() < chance ? any(Fault.values()) : spell.get(request.kind());
    if (fault == null) {
      time.after(1_000_000, request::serve);
      return;
    }
    if (fault != Fault.REFUSE || request.kind() != Request.Kind.WATCH) {
      disturbedUntilNanos = time.nanoTime() + SimulatedNetwork.REQUEST_TIMEOUT.toNanos();
    }
    long delay = random.nextLong(5 * SECOND);
    // A stream loses a message only with all that follow it.
    switch (fault) {
      case DROP -> request.call().silence();
      case DROP_ANSWER -> {
        request.call().silence();
        request.serve();
      }
      case DELAY -> time.after(delay, request::serve);
      case DELAY_ANSWER -> {
        request.call().stall(delay);
        request.serve();
      }
      case REPEAT -> {
        // The client sends it again, and the first copy arrives later.
        request.fail(Status.UNAVAILABLE);
        time.after(delay, request::serveUnheard);
      }
      case REFUSE -> request.refuse();
      case OVERLOAD ->
          request.fail(Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: too many requests"));
      case BREAK -> {
        request.serveUnheard();
        request.call().end(Status.UNAVAILABLE);
      }
    }
  }
}
