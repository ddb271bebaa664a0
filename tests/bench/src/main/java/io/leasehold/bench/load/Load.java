package io.leasehold.bench.load;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** Starts and stops a benchmark's lanes, and collects their statistics. */
public final class Load implements AutoCloseable {
  /** How long to wait for outstanding responses after the lanes are stopped. */
  private static final Duration DRAIN_MAX = Duration.ofSeconds(10);

  private static final Duration STEP = Duration.ofSeconds(1);

  /** Notified about once a second while the caller waits. */
  public interface Progress {
    /** No word. */
    Progress NONE = (seconds, perSecond) -> {};

    void at(double seconds, double perSecond);
  }

  private final List<LaneLoop> loops;
  private boolean isStopped;

  private Load(List<LaneLoop> loops) {
    this.loops = loops;
  }

  /** Starts lanes that begin their next operation as soon as the last one is over. */
  public static Load closedLoop(Collection<? extends Lane> lanes) {
    return start(lanes, 0);
  }

  /**
   * Interleaves the lanes of several groups. At a fixed rate lanes run in start order. Without
   * interleaving, only one member's lanes would run for a while, and its failure would look like a
   * full outage.
   */
  public static List<Lane> inTurns(List<? extends List<? extends Lane>> groups) {
    List<Lane> lanes = new ArrayList<>();
    int longest = groups.stream().mapToInt(List::size).max().orElse(0);
    for (int i = 0; i < longest; i++) {
      for (List<? extends Lane> group : groups) {
        if (i < group.size()) {
          lanes.add(group.get(i));
        }
      }
    }
    return lanes;
  }

  /**
   * Starts lanes that share operations which are due at a fixed rate.
   *
   * @param ratePerSecond of all together; 0 for a closed loop
   */
  public static Load start(Collection<? extends Lane> lanes, double ratePerSecond) {
    Map<EventLoop, LaneLoop> loops = new LinkedHashMap<>();
    lanes.forEach(lane -> loops.computeIfAbsent(lane.eventLoop(), LaneLoop::new).add(lane));
    for (LaneLoop loop : loops.values()) {
      double share = ratePerSecond * loop.size() / lanes.size();
      loop.eventLoop().execute(() -> loop.start(share));
    }
    return new Load(List.copyOf(loops.values()));
  }

  /** How many operations were done since the start. */
  public long operations() {
    return loops.stream().mapToLong(LaneLoop::operations).sum();
  }

  private CompletableFuture<Void> finished() {
    return CompletableFuture.allOf(
        loops.stream().map(LaneLoop::finished).toArray(CompletableFuture[]::new));
  }

  /** Lets it run for a while, or until nothing is left to do; returns whether something is left. */
  public boolean run(Duration length, Progress progress) throws InterruptedException {
    long beginNanos = System.nanoTime();
    long before = operations();
    long atNanos = beginNanos;
    while (true) {
      long leftNanos = length.toNanos() - (System.nanoTime() - beginNanos);
      if (leftNanos <= 0) {
        return true;
      }
      if (isFinishedWithin(Math.min(leftNanos, STEP.toNanos()))) {
        return false;
      }
      long nowNanos = System.nanoTime();
      long now = operations();
      progress.at((nowNanos - beginNanos) / 1e9, (now - before) * 1e9 / (nowNanos - atNanos));
      before = now;
      atNanos = nowNanos;
    }
  }

  @CanIgnoreReturnValue
  private boolean isFinishedWithin(long nanos) throws InterruptedException {
    try {
      finished().get(nanos, TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns the statistics since the previous call, or since the start. */
  public IntervalStats cut() throws InterruptedException {
    IntervalStats all = new IntervalStats();
    for (IntervalStats part : onEachLoop(LaneLoop::cut)) {
      all.add(part);
    }
    return all;
  }

  /** Stops the lanes and waits for outstanding operations. */
  public void stop() throws InterruptedException {
    if (isStopped) {
      return;
    }
    isStopped = true;
    onEachLoop(
        loop -> {
          loop.stop();
          return loop;
        });
    isFinishedWithin(DRAIN_MAX.toNanos());
    onEachLoop(
        loop -> {
          loop.end();
          return loop;
        });
  }

  private <T> List<T> onEachLoop(Function<LaneLoop, T> action) throws InterruptedException {
    List<CompletableFuture<T>> results = new ArrayList<>();
    for (LaneLoop loop : loops) {
      results.add(CompletableFuture.supplyAsync(() -> action.apply(loop), loop.eventLoop()));
    }
    List<T> all = new ArrayList<>();
    for (CompletableFuture<T> result : results) {
      try {
        all.add(result.get());
      } catch (ExecutionException e) {
        throw new IllegalStateException(e);
      }
    }
    return all;
  }

  @Override
  public void close() {
    try {
      stop();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
