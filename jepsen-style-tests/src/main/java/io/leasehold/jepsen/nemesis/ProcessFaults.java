package io.leasehold.jepsen.nemesis;

import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.MemberProcess;
import io.leasehold.jepsen.client.RunClock;
import io.leasehold.jepsen.cluster.Shim;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Ends, freezes and throttles the processes of members, and moves their clocks. */
final class ProcessFaults {
  private static final Duration NOTICED_MAX = Duration.ofSeconds(5);
  private static final List<Integer> CLOCK_OFFSETS_HOURS = List.of(-24, -1, 1, 24);

  /**
   * Stops a process for half of each 100 ms, as the kernel does with a container that has used up
   * its quota.
   */
  private static final String THROTTLE =
      "trap 'kill -s CONT $0; exit' HUP INT TERM; "
          + "while kill -s STOP $0; do sleep 0.05; kill -s CONT $0; sleep 0.05; done";

  private ProcessFaults() {}

  static void kill(Fault fault) {
    fault.each(MemberProcess::kill, MemberProcess::start);
  }

  static void stop(Fault fault) {
    fault.each(MemberProcess::stop, MemberProcess::start);
  }

  static void pause(Fault fault) {
    fault.each(MemberProcess::freeze, MemberProcess::thaw);
  }

  /** Pauses members and their monotonic clocks. Only the boot-time clock advances. */
  static void suspend(Fault fault) {
    pause(fault);
    // Begins after the pause: a member's clock must not run backwards.
    RunClock asleep = new RunClock();
    for (MemberProcess member : fault.hit) {
      Shim shim = fault.cluster.shim(member);
      long before = shim.readsHeldBack();
      fault.onHeal(() -> shim.holdBack(Duration.ofNanos(asleep.nowNanos())));
      fault.happensIf(() -> Conditions.until(NOTICED_MAX, () -> shim.readsHeldBack() > before));
    }
  }

  static void jumpClocks(Fault fault) {
    for (Shim shim : fault.hit.stream().map(fault.cluster::shim).distinct().toList()) {
      int hours = CLOCK_OFFSETS_HOURS.get(fault.random.nextInt(CLOCK_OFFSETS_HOURS.size()));
      fault.note(hours + " h");
      fault.happensIfGrows(shim::readsMoved);
      fault.onHeal(() -> shim.move(0));
      shim.move(TimeUnit.HOURS.toSeconds(hours));
    }
  }

  static void throttle(Fault fault) {
    // As the target of a signal, 0 would mean this program's own group.
    List<String> pids =
        fault.hit.stream()
            .map(MemberProcess::pid)
            .filter(pid -> pid > 0)
            .distinct()
            .map(String::valueOf)
            .toList();
    for (String pid : pids) {
      fault.onHeal(() -> HostPrograms.run("sh", "-c", "kill -s CONT $0", pid));
      fault.onHeal(ChildProcess.start(Map.of(), List.of("sh", "-c", THROTTLE, pid))::kill);
    }
  }
}
