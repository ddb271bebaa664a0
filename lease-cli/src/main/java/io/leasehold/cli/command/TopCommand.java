package io.leasehold.cli.command;

import io.grpc.Status;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseLeasesRequest;
import io.leasehold.api.etcdserverpb.LeaseLeasesResponse;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.leasehold.api.etcdserverpb.Member;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.api.v1.EndingSoonRequest;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.cli.flag.Flag;
import io.leasehold.cli.output.InsightPrinter;
import io.leasehold.cli.output.TopView;
import io.leasehold.cli.output.TopView.Frame;
import io.leasehold.cli.output.TopView.LeaseLine;
import io.leasehold.cli.output.TopView.MemberLine;
import io.leasehold.cli.output.TopView.Rates;
import io.leasehold.cli.wire.EndpointList;
import io.leasehold.cli.wire.HttpPage;
import io.leasehold.cli.wire.WireException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code top}, which periodically shows the members and the leases that expire soonest.
 */
final class TopCommand {
  private static final int HOLDERS_MAX = 1000;

  /** Each lease needs its own request; this many take about a second. */
  private static final int ASKED_MAX = 1000;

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
        "Shows members and the leases that end soonest, continuously",
        TopCommand::run,
        Flag.duration("interval", "2s", "how long between two frames"),
        Flag.toggle("once", "print one frame and end; rates need two"),
        Flag.number("leases", "10", "how many leases to show"),
        Flag.toggle("cluster", "ask all members of the cluster instead of --endpoints"),
        Flag.text(
            "metrics",
            "",
            "the members' metrics ports as host:port, in the order of the members; two above the"
                + " client port by default"));
  }

  private static void run(Invocation call) throws InterruptedException {
    call.arguments(0, 0, "top command takes no arguments");
    List<String> endpoints = MemberCommands.endpoints(call);
    String pages = call.flags().text("metrics");
    TopCommand top =
        new TopCommand(
            call, endpoints, pages.isEmpty() ? List.of() : List.of(pages.split(",", -1)));
    boolean isOnce = call.flags().isSet("once");
    boolean isLive = !isOnce && isOnTerminal();
    while (true) {
      Frame frame = top.frame();
      call.print((isLive ? CLEAR : "") + TopView.text(frame) + (isOnce || isLive ? "" : "\n"));
      if (isOnce) {
        if (frame.leader().isEmpty()) {
          throw CommandException.failed("no member leads");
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
    List<String> problems = new ArrayList<>();
    long newest = 0;
    for (String endpoint : endpoints) {
      try {
        StatusResponse status = MemberCommands.statusAt(call, endpoint);
        newest = Math.max(newest, status.getRaftIndex());
        statuses.add(status);
        problems.add(String.join(", ", status.getErrorsList()).strip());
      } catch (WireException e) {
        statuses.add(null);
        problems.add(String.valueOf(e.getMessage()));
      }
    }
    List<MemberLine> members = new ArrayList<>();
    for (int i = 0; i < endpoints.size(); i++) {
      members.add(line(i, statuses.get(i), newest, problems.get(i)));
    }
    return withLeases(members, leader(members, statuses));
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

  private MemberLine line(int index, @Nullable StatusResponse status, long newest, String problem) {
    String endpoint = endpoints.get(index);
    if (status == null) {
      return new MemberLine(endpoint, "down", 0, 0, 0, 0, Rates.unknown(), problem);
    }
    boolean isLeader = status.getLeader() == status.getHeader().getMemberId();
    return new MemberLine(
        endpoint,
        isLeader ? "leader" : status.getIsLearner() ? "learner" : "follower",
        status.getRaftTerm(),
        status.getRaftIndex(),
        newest - status.getRaftAppliedIndex(),
        status.getDbSize(),
        rates(endpoint, page(index)),
        problem);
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

  /**
   * Returns the holders of the leases that expire soonest; empty if the server does not track
   * holders.
   */
  private Map<Long, String> holders() throws InterruptedException {
    Map<Long, String> holders = new HashMap<>();
    try {
      call.ask(
              InsightGrpc.getEndingSoonMethod(),
              EndingSoonRequest.newBuilder().setLimit(HOLDERS_MAX).build())
          .getLeasesList()
          .forEach(
              lease ->
                  holders.put(lease.getLeaseId(), InsightPrinter.holder(lease.getHolder(), "")));
    } catch (WireException e) {
      if (e.code() != Status.Code.UNIMPLEMENTED) {
        throw e;
      }
    }
    return holders;
  }

  private Frame withLeases(List<MemberLine> members, String leader) throws InterruptedException {
    List<LeaseLine> lines = new ArrayList<>();
    long leases = 0;
    int asked = 0;
    try {
      LeaseLeasesResponse all =
          leader.isEmpty()
              ? LeaseLeasesResponse.getDefaultInstance()
              : call.ask(LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance());
      leases = all.getLeasesCount();
      asked = (int) Math.min(leases, ASKED_MAX);
      Map<Long, String> holders = asked == 0 ? Map.of() : holders();
      for (int i = 0; i < asked; i++) {
        LeaseTimeToLiveResponse one =
            call.ask(
                LeaseGrpc.getLeaseTimeToLiveMethod(),
                LeaseTimeToLiveRequest.newBuilder()
                    .setID(all.getLeases(i).getID())
                    .setKeys(true)
                    .build());
        // It may have ended since it was listed.
        if (one.getTTL() >= 0) {
          lines.add(
              new LeaseLine(
                  one.getID(),
                  Duration.ofSeconds(one.getTTL()),
                  Duration.ofSeconds(one.getGrantedTTL()),
                  one.getKeysCount(),
                  holders.getOrDefault(one.getID(), "")));
        }
      }
    } catch (WireException e) {
      // A leader loss during a frame appears in the next frame.
      lines.clear();
    }
    lines.sort(Comparator.comparing(LeaseLine::left).thenComparingLong(LeaseLine::id));
    return new Frame(
        call.clocks().wallMillis(),
        members,
        leader,
        leases,
        asked,
        lines.stream().limit(call.flags().number("leases")).toList());
  }
}
