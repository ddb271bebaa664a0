package io.leasehold.cli.command;

import io.grpc.Status;
import io.leasehold.api.etcdserverpb.Member;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.cli.flag.Flag;
import io.leasehold.cli.output.TopView;
import io.leasehold.cli.output.TopView.Frame;
import io.leasehold.cli.output.TopView.MemberLine;
import io.leasehold.cli.output.TopView.Rates;
import io.leasehold.cli.wire.EndpointList;
import io.leasehold.cli.wire.HttpPage;
import io.leasehold.cli.wire.WireException;
import io.leasehold.net.Address;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalDouble;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code top}, which periodically shows the members and the leases that expire soonest.
 */
final class TopCommand {

  private static final Duration PAGE_MAX = Duration.ofMillis(500);

  /** {@code ./leasehold up} and the image serve metrics on the client port plus two. */
  private static final int METRICS_OFFSET = 2;

  private static final String CLEAR = "\u001b[H\u001b[2J";

  private final Invocation call;
  private final List<String> endpoints;
  private final List<String> pages;
  private final @Nullable SSLContext tls;

  /** The counters of the frame before, by endpoint. */
  private final Map<String, Counted> before = new HashMap<>();

  /** Holds a member's counters, sampled at an instant of this process's clock. */
  private record Counted(
      long atNanos,
      OptionalDouble renewals,
      OptionalDouble grants,
      OptionalDouble ends,
      OptionalDouble keys) {}

  private TopCommand(Invocation call, List<String> endpoints, List<String> pages) {
    this.call = call;
    this.endpoints = endpoints;
    this.pages = pages;
    this.tls = call.settings().tls();
  }

  static CliCommand command() {
    return CliCommand.of(
        "top",
        "",
        "Continuously shows the members and the leases that expire soonest",
        TopCommand::run,
        Flag.duration("interval", "2s", "time between updates"),
        Flag.toggle("once", "print once and exit, without rates"),
        Flag.number("leases", "10", "number of leases to show, at most 1000"),
        Flag.toggle("cluster", "use all cluster members instead of --endpoints"),
        Flag.text(
            "metrics",
            "",
            "metrics addresses as host:port, in the order of the members; default: client port plus 2"));
  }

  private static void run(Invocation call) throws InterruptedException {
    call.arguments(0, 0, "top command takes no arguments");
    long shown = call.flags().number("leases");
    if (shown < 0) {
      throw CommandException.badArguments(
          "invalid --leases " + shown + ": it must not be negative");
    }
    List<String> endpoints = MemberCommands.endpoints(call);
    String pages = call.flags().text("metrics");
    TopCommand top = new TopCommand(call, endpoints, Address.split(pages));
    boolean isOnce = call.flags().isSet("once");
    boolean isLive = !isOnce && isOnTerminal();
    while (true) {
      Frame frame = top.frame();
      call.print((isLive ? CLEAR : "") + TopView.text(frame) + (isOnce || isLive ? "" : "\n"));
      if (isOnce) {
        if (frame.leader().isEmpty()) {
          throw CommandException.failed("no endpoint reports a leader");
        }
        return;
      }
      call.clocks().pause(call.flags().duration("interval"));
    }
  }

  private static boolean isOnTerminal() throws InterruptedException {
    try {
      return new ProcessBuilder("sh", "-c", "[ -t 1 ]").inheritIO().start().waitFor() == 0;
    } catch (IOException e) {
      // Without a shell there is no terminal either.
      return false;
    }
  }

  private Frame frame() throws InterruptedException {
    List<@Nullable StatusResponse> statuses = new ArrayList<>();
    Map<String, WireException> failures = new HashMap<>();
    long newest = 0;
    for (String endpoint : endpoints) {
      try {
        StatusResponse status = MemberCommands.statusAt(call, endpoint);
        newest = Math.max(newest, status.getRaftIndex());
        statuses.add(status);

      } catch (WireException e) {
        statuses.add(null);
        failures.put(endpoint, e);
      }
    }
    List<MemberLine> members = new ArrayList<>();
    for (int i = 0; i < endpoints.size(); i++) {
      StatusResponse status = statuses.get(i);
      members.add(
          status == null
              ? line(endpoints.get(i), Objects.requireNonNull(failures.get(endpoints.get(i))))
              : line(i, status, newest));
    }
    String leader = leader(members, statuses);
    int shown = (int) Math.min(call.flags().number("leases"), SoonestLeases.ASKED_MAX);
    return new Frame(
        call.clocks().wallMillis(),
        members,
        call.flags().isSet("cluster"),
        leader,
        leader.isEmpty()
            ? TopView.Leases.unknown("cannot reach a leader")
            : SoonestLeases.find(call, shown));
  }

  /** Returns the leader, whether or not that member is shown; empty if there is none. */
  private String leader(List<MemberLine> members, List<@Nullable StatusResponse> statuses)
      throws InterruptedException {
    for (MemberLine one : members) {
      if (one.role().equals("leader")) {
        return one.endpoint();
      }
    }
    for (StatusResponse status : statuses) {
      if (status != null && status.getLeader() != 0) {
        return leaderElsewhere(status.getLeader());
      }
    }
    return "";
  }

  private String leaderElsewhere(long id) throws InterruptedException {
    List<Member> all;
    try {
      all = MembershipCommands.list(call);
    } catch (WireException e) {
      return Long.toHexString(id);
    }
    for (Member member : all) {
      if (member.getID() == id && member.getClientURLsCount() > 0) {
        String url = member.getClientURLs(0);
        // A queried member that does not confirm leadership is no longer leader; its followers lag.
        return endpoints.stream().anyMatch(one -> isSame(one, url)) ? "" : url;
      }
    }
    return Long.toHexString(id);
  }

  private static boolean isSame(String one, String other) {
    return EndpointList.host(one).equals(EndpointList.host(other))
        && EndpointList.port(one) == EndpointList.port(other);
  }

  private static MemberLine line(String endpoint, WireException failure) {
    boolean isDown = failure.isUnreachable() || failure.code() == Status.Code.DEADLINE_EXCEEDED;
    return MemberLine.without(endpoint, !isDown, String.valueOf(failure.getMessage()));
  }

  private MemberLine line(int index, StatusResponse status, long newest) {
    String endpoint = endpoints.get(index);
    boolean isLeader = status.getLeader() == status.getHeader().getMemberId();
    return new MemberLine(
        endpoint,
        isLeader ? "leader" : status.getIsLearner() ? "learner" : "follower",
        status.getRaftTerm(),
        status.getRaftIndex(),
        newest - status.getRaftAppliedIndex(),
        status.getDbSize(),
        rates(endpoint, page(index)),
        String.join(", ", status.getErrorsList()).strip());
  }

  private String page(int index) {
    if (index < pages.size()) {
      return pages.get(index);
    }
    String endpoint = endpoints.get(index);
    return EndpointList.host(endpoint) + ":" + (EndpointList.port(endpoint) + METRICS_OFFSET);
  }

  /** Fetches metrics from a URL, or from host and port, where TLS is tried first if configured. */
  private HttpPage metrics(String address) {
    if (address.contains("://")) {
      return HttpPage.get(address + "/metrics", PAGE_MAX, tls);
    }
    HttpPage secured = tls == null ? null : metrics("https://" + address);
    return secured != null && secured.isOk() ? secured : metrics("http://" + address);
  }

  private Rates rates(String endpoint, String page) {
    HttpPage metrics = metrics(page);
    if (!metrics.isOk()) {
      // The member may have no metrics page, or may deny access to it.
      before.remove(endpoint);
      return Rates.unknown();
    }

    Counted now =
        new Counted(
            call.clocks().nanoTime(),
            metrics.sum("leasehold_renewals_total"),
            metrics.sum("leasehold_grants_total"),
            metrics.sum("leasehold_revokes_total"),
            metrics.sum("leasehold_key_requests_total"));
    Counted last = before.put(endpoint, now);
    if (last == null) {
      return Rates.unknown();
    }
    double seconds = Duration.ofNanos(now.atNanos - last.atNanos).toMillis() / 1000.0;
    return new Rates(
        rate(last.renewals, now.renewals, seconds),
        rate(last.grants, now.grants, seconds),
        rate(last.ends, now.ends, seconds),
        rate(last.keys, now.keys, seconds));
  }

  private static OptionalDouble rate(OptionalDouble last, OptionalDouble now, double seconds) {
    // A restarted member's counters begin at zero.
    boolean isKnown =
        last.isPresent()
            && now.isPresent()
            && seconds > 0
            && now.getAsDouble() >= last.getAsDouble();
    return isKnown
        ? OptionalDouble.of((now.getAsDouble() - last.getAsDouble()) / seconds)
        : OptionalDouble.empty();
  }
}
