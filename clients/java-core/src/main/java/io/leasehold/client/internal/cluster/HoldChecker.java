package io.leasehold.client.internal.cluster;

import io.leasehold.client.internal.Scheduler;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Polls the held keys that the cluster does not follow, until it does again. State is confined to
 * the owner thread.
 *
 * <p>However many there are, it reads one at a time. Each round asks for one of them to be followed
 * again, or for all after a success.
 */
public final class HoldChecker {
  /** Represents a held key. */
  public interface Polled {
    /** Returns whether only a read would show that the key is gone. */
    boolean needsCheck();

    /** Reads the key and reports its loss; returns the revision at which it was held. */
    CompletableFuture<OptionalLong> check();

    void followAgain(long revision);
  }

  private final Scheduler scheduler;
  private final Retry retry;

  /** The first is the next to be followed again. */
  private final Set<Polled> holds = new LinkedHashSet<>();

  private boolean isRunning;
  private int mayFollow;

  public HoldChecker(Scheduler scheduler) {
    this.scheduler = scheduler;
    this.retry =
        new Retry(
            scheduler, "to follow held locks, so they are polled and get no requests to hand over");
  }

  public void add(Polled hold, Throwable why) {
    scheduler
        .owner()
        .execute(
            () -> {
              mayFollow = 0;
              if (hold.needsCheck()) {
                holds.add(hold);
                retry.warn(why);
                if (!isRunning) {
                  isRunning = true;
                  retry.later(this::beginRound);
                }
              }
            });
  }

  public void followed(Polled hold) {
    scheduler
        .owner()
        .execute(
            () -> {
              if (holds.contains(hold)) {
                mayFollow = Integer.MAX_VALUE;
              }
            });
  }

  private void beginRound() {
    holds.removeIf(hold -> !hold.needsCheck());
    if (holds.isEmpty()) {
      isRunning = false;
      retry.succeeded();
      return;
    }
    mayFollow = Math.max(1, mayFollow);
    checkNext(List.copyOf(holds).iterator());
  }

  private void checkNext(Iterator<Polled> round) {
    while (round.hasNext()) {
      Polled hold = round.next();
      if (hold.needsCheck()) {
        var unused =
            hold.check()
                .whenCompleteAsync(
                    (revision, failure) -> {
                      if (failure != null) {
                        retry.warn(failure);
                      } else if (revision.isPresent() && mayFollow > 0) {
                        mayFollow--;
                        holds.remove(hold);
                        holds.add(hold);
                        hold.followAgain(revision.getAsLong());
                      }
                      checkNext(round);
                    },
                    scheduler.owner());
        return;
      }
    }
    retry.later(this::beginRound);
  }
}
