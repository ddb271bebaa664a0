package io.leasehold.raft;

import io.leasehold.core.lessor.LessorObserver;
import io.leasehold.raft.net.PeerObserver;

/**
 * Observes log application, promotion and lessor activity on this member, for metrics. Any thread;
 * must not block.
 */
public interface ReplicaObserver extends LessorObserver {
  /** Entries were applied and written to the store; it took the apply thread {@code nanos}. */
  void applied(long nanos);

  /**
   * This member became leader and has set all lease deadlines; that took the apply thread {@code
   * nanos} from Raft's notification.
   */
  void promoted(long nanos);

  /** A batch of entries was written to the log and synced. */
  default void logWritten(long nanos) {}

  /** The changes of a batch of entries were committed to the store. */
  default void stateCommitted(long nanos) {}

  /** Returns the observer of the messages exchanged with a member. */
  default PeerObserver peer(long memberId) {
    return PeerObserver.NONE;
  }

  /** The start of this member waits for other members, as a line for operators says. */
  default void startWaits(String line) {}
}
