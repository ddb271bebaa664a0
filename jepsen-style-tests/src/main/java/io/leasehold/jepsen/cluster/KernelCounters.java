package io.leasehold.jepsen.cluster;

import io.leasehold.harness.HarnessException;
import java.util.List;

/** Parses Linux network counters from {@code /proc/net/snmp}. */
final class KernelCounters {
  private static final String PROTOCOL = "Ip:";
  private static final String NO_ROUTE = "OutNoRoutes";

  private KernelCounters() {}

  /** Returns how many packets were not sent for lack of a route. */
  static long unroutable(String page) {
    List<List<String>> lines =
        page.lines()
            .filter(line -> line.startsWith(PROTOCOL))
            .map(line -> List.of(line.strip().split("\\s+", -1)))
            .toList();
    int at = lines.size() == 2 ? lines.get(0).indexOf(NO_ROUTE) : -1;
    if (at < 0 || at >= lines.get(1).size()) {
      throw new HarnessException("the kernel does not count " + NO_ROUTE + ": " + page);
    }
    return Long.parseLong(lines.get(1).get(at));
  }
}
