package io.leasehold.server.insight.holders;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.keys.KeyReads;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Limits concurrent full key scans, so that many open consoles cannot starve other reads. Further
 * scans are queued in order, and rejected when the queue is full. Any thread.
 */
public final class KeyScanLimiter {
  public static final int RUNNING_MAX = 2;
  public static final int WAITING_MAX = 64;

  private final KeyReads keyReads;
  private final int runningMax;

  @GuardedBy("this")
  private final Queue<Runnable> waiting = new ArrayDeque<>();

  @GuardedBy("this")
  private int running;

  KeyScanLimiter(KeyReads keyReads) {
    this.keyReads = keyReads;
    this.runningMax = Math.min(RUNNING_MAX, keyReads.largeReadsMax() / 2);
  }

  /**
   * Runs a scan on a view of the keys.
   *
   * @param scan may run a second time if its view is invalidated
   * @param failed called instead of {@code answer} when the scan is refused or fails
   */
  <A> void read(
      Function<KeyReadTransaction, A> scan, Consumer<A> answer, Consumer<EtcdError> failed) {
    Runnable start =
        () ->
            keyReads.read(
                false,
                view -> {
                  answer.accept(scan.apply(view));
                  ended();
                },
                error -> {
                  failed.accept(error);
                  ended();
                });
    synchronized (this) {
      if (running == runningMax) {
        if (waiting.size() < WAITING_MAX) {
          waiting.add(start);
          return;
        }
        start = () -> failed.accept(EtcdError.TOO_MANY_SCANS);
      } else {
        running++;
      }
    }
    start.run();
  }

  private void ended() {
    Runnable next;
    synchronized (this) {
      next = waiting.poll();
      if (next == null) {
        running--;
      }
    }
    if (next != null) {
      next.run();
    }
  }
}
