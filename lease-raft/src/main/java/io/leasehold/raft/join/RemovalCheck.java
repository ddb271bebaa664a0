package io.leasehold.raft.join;

import io.leasehold.raft.RaftStartException;
import io.leasehold.raft.proto.v1.RegisterReply;

/**
 * Detects that this member was removed or replaced. No leader contacts such a member, so it must
 * ask.
 */
record RemovalCheck(JoinContext join, Registration registration) {
  /** Without a leader for so long, a member asks. */
  private static final long LEADERLESS_NANOS = 3_000_000_000L;

  private static final long CHECK_NANOS = 1_000_000_000;

  /** Blocks for as long as this member belongs to the cluster, and then throws. */
  void run() throws RaftStartException {
    long ledNanos = join.elapsedNanos();
    while (true) {
      join.pause(CHECK_NANOS);
      if (join.hasLeader()) {
        ledNanos = join.elapsedNanos();
      } else if (join.elapsedNanos() - ledNanos > LEADERLESS_NANOS) {
        RegisterReply reply = registration.ask(false);
        if (reply != null && reply.getResult() == RegisterReply.Result.CONFLICT) {
          throw new RaftStartException(join.describeConflict(reply));
        }
      }
    }
  }
}
