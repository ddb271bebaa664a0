package io.leasehold.jepsen.client;

import io.grpc.StatusRuntimeException;
import io.leasehold.api.etcdserverpb.HashRequest;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.harness.Cluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.MetricsPage;
import io.leasehold.jepsen.trace.Entry.MemberState;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads a member's status, state digest and lease count.
 *
 * @param isLeasehold other servers compute digests differently, so theirs are omitted
 * @param label names a member in the trace
 */
public record MemberReading(
    RunClock clock, boolean isLeasehold, Function<MemberProcess, String> label) {
  private static final Pattern LEASES =
      Pattern.compile("^leasehold_leases(?:\\{[^}]*})? ([0-9.eE+]+)$", Pattern.MULTILINE);

  /**
   * Returns the member's current state; null if it does not respond. The digest and the lease count
   * are there only if nothing was applied while they were read.
   */
  public @Nullable MemberState of(MemberProcess member, boolean countsLeases) {
    try {
      String node = label.apply(member);
      StatusResponse before = member.status();
      String digest =
          isLeasehold
              ? Integer.toHexString(
                  member
                      .ask(MaintenanceGrpc.getHashMethod(), HashRequest.getDefaultInstance())
                      .getHash())
              : "";
      long leases = isLeasehold && countsLeases ? leases(member) : -1;
      StatusResponse after = isLeasehold ? member.status() : before;
      boolean isOneState = before.getRaftAppliedIndex() == after.getRaftAppliedIndex();
      return new MemberState(
          node,
          clock.nowNanos(),
          after.getRaftTerm(),
          Cluster.leads(after),
          after.getRaftAppliedIndex(),
          after.getHeader().getRevision(),
          isOneState ? leases : -1,
          isOneState ? digest : "");
    } catch (StatusRuntimeException e) {
      return null;
    }
  }

  /**
   * Replaces some states with the members' current ones, and returns whether all are at one index.
   */
  public boolean agree(List<? extends MemberProcess> members, List<MemberState> states) {
    states.clear();
    members.forEach(member -> Optional.ofNullable(of(member, true)).ifPresent(states::add));
    return states.size() == members.size()
        && states.stream().map(MemberState::appliedIndex).distinct().count() == 1
        && states.stream().noneMatch(state -> isLeasehold && state.digest().isEmpty());
  }

  private static long leases(MemberProcess member) {
    try {
      Matcher found = LEASES.matcher(MetricsPage.text(member));
      return found.find() ? (long) Double.parseDouble(found.group(1)) : -1;
    } catch (IOException e) {
      return -1;
    }
  }
}
