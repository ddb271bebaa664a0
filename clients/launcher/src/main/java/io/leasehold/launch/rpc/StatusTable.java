package io.leasehold.launch.rpc;

import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.cli.wire.HttpPage;
import io.leasehold.launch.LaunchException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;

/** Prints one status line per member. */
final class StatusTable {
  private static final Duration PAGE_MAX = Duration.ofMillis(1500);
  private static final String ROW = "%-7s %-16s %-9s %6s %9s %9s %8s  %s%n";

  private StatusTable() {}

  /** Prints the table, and then fails if no member leads. */
  static void print(Members members, PrintStream out) {
    out.printf(
        Locale.ROOT,
        ROW,
        "MEMBER",
        "ENDPOINT",
        "ROLE",
        "TERM",
        "APPLIED",
        "LEASES",
        "PID",
        "HEALTH");
    boolean isLed = false;
    Map<MemberClient, StatusResponse> statuses = members.statuses();
    for (MemberClient member : members.clients()) {
      if (!member.isRunning() || member.isFrozen()) {
        row(out, member, "-", null, "-", member.isRunning() ? "frozen" : "down");
        continue;
      }
      StatusResponse status = statuses.get(member);
      isLed |= status != null && Members.isLeader(status);
      String role = status == null ? "-" : role(status);
      row(out, member, role, status, leases(member), status == null ? "no answer" : health(member));
    }
    if (!isLed) {
      throw new LaunchException("no member leads");
    }
  }

  private static String role(StatusResponse status) {
    if (status.getIsLearner()) {
      return "learner";
    }
    return Members.isLeader(status) ? "leader" : "follower";
  }

  private static void row(
      PrintStream out,
      MemberClient member,
      String role,
      @Nullable StatusResponse status,
      String leases,
      String health) {
    out.printf(
        Locale.ROOT,
        ROW,
        member.name(),
        member.endpoint(),
        role,
        status == null ? "-" : status.getRaftTerm(),
        status == null ? "-" : status.getRaftAppliedIndex(),
        leases,
        member.isRunning() ? member.pid() : "-",
        health);
  }

  private static String leases(MemberClient member) {
    OptionalDouble leases = member.page("/metrics", PAGE_MAX).sum("leasehold_leases");
    return leases.isPresent() ? Long.toString((long) leases.getAsDouble()) : "-";
  }

  private static String health(MemberClient member) {
    HttpPage ready = member.page("/readyz?verbose", PAGE_MAX);
    if (ready.isOk()) {
      return "ready";
    }
    List<String> failed =
        ready
            .body()
            .lines()
            .filter(line -> line.startsWith("[-]"))
            .map(l -> l.substring(3))
            .toList();
    return "not ready" + (failed.isEmpty() ? "" : ": " + String.join("; ", failed));
  }
}
