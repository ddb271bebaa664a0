package io.leasehold.jepsen.check;

import io.leasehold.jepsen.trace.Entry.FaultWindow;
import io.leasehold.jepsen.trace.Trace;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Checks that a member exits on its own if and only if its disk or data was damaged.
 *
 * <p>Exits are not part of the trace, which holds what clients and the nemesis observed.
 */
public final class UnexpectedEnds {

  /** Name prefixes of fault kinds after which a member may exit. A removed member does. */
  private static final List<String> EXCUSES =
      List.of("DISK_FULL", "FAILING_DISK", "POWER_CUT", "FLIP", "WAL_", "REPLACE", "GROW");

  /** How long after being healed a fault may still cause a member to exit. */
  private static final long AFTERMATH_NANOS = TimeUnit.SECONDS.toNanos(5);

  private UnexpectedEnds() {}

  public static Verdict judge(List<UnexpectedExit> ends, Trace trace) {
    Findings findings = new Findings(Property.NO_CRASHES);
    long excused = 0;
    for (UnexpectedExit end : ends) {
      if (trace.faults().stream().anyMatch(fault -> excuses(fault, end))) {
        excused++;
      } else {
        findings.violated(
            String.format(
                Locale.ROOT,
                "%s ended by itself with exit code %d, %.1f s after the start",
                end.member(),
                end.exitCode(),
                end.atNanos() / 1e9));
      }
    }
    findings.figure("ended for a reason", excused);
    return findings.verdict();
  }

  private static boolean excuses(FaultWindow fault, UnexpectedExit end) {
    return EXCUSES.stream().anyMatch(fault.kind()::startsWith)
        && Arrays.asList(fault.target().split(",", -1)).contains(end.member())
        && fault.overlaps(end.atNanos() - AFTERMATH_NANOS, end.atNanos());
  }
}
