package io.leasehold.client.internal.lock;

import io.leasehold.client.internal.ClientContext;
import io.leasehold.client.internal.retry.Retry;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Polls the held keys that the cluster does not follow, until it does again. State is confined to
 * the owner thread.
 *
 * <p>However many there are, it reads one at a time. Each round asks for one of them to be followed
 * again, or for all after a success.
 */
public final class HoldChecker {
  private final ClientContext core;
  private final Retry retry;

  /** The first is the next to be followed again. */
  private final Set<HeldKeyMonitor> holds = new LinkedHashSet<>();

  private boolean isRunning;
  private int mayFollow;

  public HoldChecker(ClientContext core) {
    this.core = core;
    this.retry =
        new Retry(
            core, "to follow held locks, so they are polled and get no requests to hand over");
  }

  void add(HeldKeyMonitor hold, Throwable why) {
    core.owner()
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

  void followed(HeldKeyMonitor hold) {
    core.owner()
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

  private void checkNext(Iterator<HeldKeyMonitor> round) {
    while (round.hasNext()) {
      HeldKeyMonitor hold = round.next();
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
                    core.owner());
        return;
      }
    }
    retry.later(this::beginRound);
  }
}
