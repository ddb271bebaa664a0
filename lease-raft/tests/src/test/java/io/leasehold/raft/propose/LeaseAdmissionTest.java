package io.leasehold.raft.propose;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.AcquireOptions;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.Description;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.QueueRule;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.core.log.CommandLog;
import io.leasehold.core.log.ProposalResult;
import io.leasehold.core.log.ProposalResult.Rejection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class LeaseAdmissionTest {
  private static final long LIMIT = 100_000;
  private static final long NEW_LEASE = -1;

  private final LeaseTable leases = new LeaseTable();
  private final List<CommandLog.Callback> proposed = new ArrayList<>();
  private final List<Rejection> rejections = new ArrayList<>();
  private final LeaseAdmission admission =
      new LeaseAdmission((command, term, callback) -> proposed.add(callback), leases, LIMIT);

  private void fillTo(long bytes) {
    while (leases.heapBytes() < bytes) {
      leases.put(new Lease(leases.size() + 1, 1000, 0));
    }
  }

  private void propose(Command command) {
    admission.propose(
        command,
        1,
        result -> {
          if (result instanceof ProposalResult.Rejected rejected) {
            rejections.add(rejected.reason());
          }
        });
  }

  private static Command acquire(long leaseId, long token) {
    return new Command.Acquire(
        new QueueRule(ByteArray.utf8("lock"), QueueRule.Mode.EXCLUSIVE, 1),
        0,
        ByteArray.EMPTY,
        leaseId,
        new Command.Grant(leaseId, 1000),
        1,
        token,
        new AcquireOptions(true, true, 0));
  }

  @Test
  void newLeasesAreRejectedAtTheLimit() {
    fillTo(LIMIT);
    propose(new Command.Grant(NEW_LEASE, 1000));
    propose(acquire(NEW_LEASE, 0));
    assertThat(rejections).containsExactly(Rejection.NO_LEASE_MEMORY, Rejection.NO_LEASE_MEMORY);
    assertThat(proposed).isEmpty();
  }

  @Test
  void commandsThatCreateNoLeasePassAboveTheLimit() {
    fillTo(2 * LIMIT);
    propose(acquire(1, 0));
    propose(acquire(NEW_LEASE, 7));
    propose(new Command.Release(ByteArray.utf8("lock/1"), 7, 1, 1));
    assertThat(proposed).hasSize(3);
  }

  @Test
  void holdersHaveABoundedReserve() {
    Command grant =
        new Command.Grant(
            NEW_LEASE, 1000, new Description("", new TreeMap<>(Map.of("reserve", "true"))));
    fillTo(LIMIT + LIMIT / 16);
    propose(grant);
    assertThat(proposed).hasSize(1);
    fillTo(LIMIT + LIMIT / 8);
    propose(grant);
    assertThat(rejections).containsExactly(Rejection.NO_LEASE_MEMORY);
  }

  @Test
  void burstBelowTheLimitIsPostponedAndNotRefused() {
    for (int i = 0; i < 1000; i++) {
      propose(new Command.Grant(NEW_LEASE, 1000));
    }
    assertThat(rejections).isNotEmpty().containsOnly(Rejection.OVERLOADED);
    int inFlight = proposed.size();
    proposed.get(0).complete(new ProposalResult.Unknown("the leader has changed"));
    propose(new Command.Grant(NEW_LEASE, 1000));
    assertThat(proposed).hasSize(inFlight + 1);
  }
}
