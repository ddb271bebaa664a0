package io.leasehold.server.quota;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.core.command.Alarm;
import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Command;
import io.leasehold.core.state.AlarmRecord;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.server.route.Reply;
import io.leasehold.server.route.RequestRouter;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises this member's NOSPACE alarm, and clears it unless a client raised it.
 *
 * <p>The replicated record does not say who raised an alarm, so this member remembers that it did.
 * One proposal at a time. Any thread.
 */
final class NoSpaceAlarm {
  private static final Logger LOG = LoggerFactory.getLogger(NoSpaceAlarm.class);

  private final AlarmRecord alarm;
  private final String advice;
  private final ReplicatedState state;
  private final RequestRouter router;
  private final AtomicBoolean isChanging = new AtomicBoolean();

  @GuardedBy("this")
  private boolean isOwn;

  @GuardedBy("this")
  private boolean wasRaised;

  /**
   * @param advice what an operator can do when it is raised
   */
  NoSpaceAlarm(long memberId, String advice, ReplicatedState state, RequestRouter router) {
    this.alarm = new AlarmRecord(memberId, Alarm.NO_SPACE);
    this.advice = advice;
    this.state = state;
    this.router = router;
  }

  /**
   * Treats a currently raised alarm as this member's own, since its previous process may have
   * raised it. Called once this member has caught up with everything committed before its start.
   */
  synchronized void adopt() {
    observe();
    isOwn |= wasRaised;
  }

  /** Returns whether any member's alarm is raised, so that nothing is added anywhere. */
  boolean isRaisedAnywhere() {
    return state.alarms().stream().anyMatch(raised -> raised.alarm() == Alarm.NO_SPACE);
  }

  /** Returns whether the alarm is raised, and by this member itself. */
  synchronized boolean isOwn() {
    observe();
    return isOwn && wasRaised;
  }

  /** Raises the alarm, unless it is raised. */
  void raise(long stateBytes, long quotaBytes) {
    synchronized (this) {
      observe();
      if (wasRaised || !isChanging.compareAndSet(false, true)) {
        return;
      }
      // Set before the response, which may be lost even though the alarm was raised.
      isOwn = true;
    }
    LOG.warn(
        "the state uses {} of {} bytes and has no room for more: raising the NOSPACE alarm;"
            + " {}",
        stateBytes,
        quotaBytes,
        advice);
    propose(true);
  }

  /** Ends the alarm, if this member raised it. */
  void end(long stateBytes, long quotaBytes) {
    boolean isRaised;
    synchronized (this) {
      observe();
      if (!isOwn || !isChanging.compareAndSet(false, true)) {
        return;
      }
      isRaised = wasRaised;
    }
    if (isRaised) {
      LOG.info("the state uses {} of {} bytes: clearing the NOSPACE alarm", stateBytes, quotaBytes);
      propose(false);
    } else {
      disown();
    }
  }

  /**
   * Forgets a failed proposal to raise the alarm, so that a client's alarm is not mistaken for this
   * member's own. A read barrier shows whether the proposal took effect anyway.
   */
  private void disown() {
    router.readBarrier(
        () -> {
          synchronized (this) {
            observe();
            isOwn &= wasRaised;
          }
          isChanging.set(false);
        },
        why -> isChanging.set(false));
  }

  /** Records whether the alarm is raised; once it has ended, forgets who raised it. */
  synchronized void observe() {
    boolean isRaised = state.alarms().contains(alarm);
    if (wasRaised && !isRaised) {
      isOwn = false;
    }
    wasRaised = isRaised;
  }

  private void propose(boolean isRaised) {
    router.propose(
        ClientIdentity.MEMBER,
        new Command.SetAlarm(alarm.memberId(), alarm.alarm(), isRaised),
        Reply.of(
            outcome -> isChanging.set(false),
            why -> {
              LOG.warn("cannot {} the NOSPACE alarm: {}", isRaised ? "raise" : "clear", why);
              isChanging.set(false);
            }));
  }
}
