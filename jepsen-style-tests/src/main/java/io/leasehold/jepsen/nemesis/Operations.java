package io.leasehold.jepsen.nemesis;

import io.grpc.StatusRuntimeException;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.MemberProcess;
import io.leasehold.jepsen.client.RunClock;
import io.leasehold.jepsen.cluster.MemberChanges;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Does to a cluster what its operator does. */
final class Operations {
  private static final Duration BETWEEN_TRANSFERS = Duration.ofMillis(300);

  private Operations() {}

  static void restartInTurn(Fault fault) {
    for (MemberProcess member : fault.hit) {
      fault.cluster.awaitReady();
      member.stop();
      member.start();
    }
    fault.cluster.awaitReady();
  }

  static void transferLeadership(Fault fault) {
    AtomicLong transfers = new AtomicLong();
    fault.happensIfGrows(transfers::get);
    RunClock clock = new RunClock();
    while (clock.nowNanos() < fault.length.toNanos() && fault.hit.size() > 1) {
      MemberProcess leader = fault.cluster.leader();
      List<MemberProcess> others =
          fault.hit.stream().filter(other -> !other.equals(leader)).toList();
      try {
        leader.moveLeaderTo(others.get(fault.random.nextInt(others.size())));
        transfers.incrementAndGet();
      } catch (StatusRuntimeException e) {
        fault.note(e.getStatus().getCode().name());
      }
      Conditions.letPass(BETWEEN_TRANSFERS);
    }
    fault.note(transfers + " times");
  }

  static void grow(Fault fault) {
    MemberChanges changes = new MemberChanges(fault.cluster);
    fault.each(changes::add, changes::remove);
  }

  /** Replaces a member with a spare. Healing puts a new member at the original address. */
  static void replace(Fault fault) {
    MemberChanges changes = new MemberChanges(fault.cluster);
    MemberProcess spare = fault.cluster.spares().get(0);
    fault.each(member -> changes.replace(member, spare), member -> changes.replace(spare, member));
  }
}
