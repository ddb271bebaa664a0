package io.leasehold.server.fake;

import io.leasehold.core.command.LoggedCommand;
import io.leasehold.server.route.LeaderOperations;
import io.leasehold.server.route.RenewalReply;
import io.leasehold.server.route.Reply;
import io.leasehold.server.route.TimeLeft;

/** Stands for a remote leader. Tests override the operations that they expect; the others fail. */
public interface StubLeader extends LeaderOperations {
  @Override
  default void append(LoggedCommand command, long term) {
    throw new UnsupportedOperationException();
  }

  @Override
  default void renew(long[] leaseIds, RenewalReply reply) {
    throw new UnsupportedOperationException();
  }

  @Override
  default void remaining(long leaseId, Reply<TimeLeft> reply) {
    throw new UnsupportedOperationException();
  }
}
