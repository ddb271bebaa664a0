package io.leasehold.cli.output;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.leasehold.api.v1.ConnectionState;
import io.leasehold.api.v1.End;
import io.leasehold.api.v1.EndingSoonResponse;
import io.leasehold.api.v1.Event;
import io.leasehold.api.v1.EventsResponse;
import io.leasehold.api.v1.ExamineResponse;
import io.leasehold.api.v1.HandOverRequest;
import io.leasehold.api.v1.HandOverResponse;
import io.leasehold.api.v1.Hold;
import io.leasehold.api.v1.HoldKind;
import io.leasehold.api.v1.Holder;
import io.leasehold.api.v1.HoldsResponse;
import io.leasehold.api.v1.LastRenewal;
import io.leasehold.api.v1.PendingHandOver;
import io.leasehold.api.v1.WhyResponse;
import io.leasehold.core.text.Words;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Formats the output of leasectl's diagnostic commands: lock holders and waiters, expiring leases,
 * services, cluster problems and events. Escapes control characters in user-supplied text.
 * Immutable.
 */
public final class InsightPrinter {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS", Locale.ROOT);

  /** Qualifies an answer that no leader has confirmed. */
  public static final String STALE =
      "Warning: this member could not reach a leader, so this information may be out of date.";

  /** The labels that {@link #holder(Holder, String)} shows. */
  private static final Set<String> PLACE_LABELS = Set.of("host", "process", "service");

  private final long nowMillis;
  private final ZoneId zone;

  public InsightPrinter(long nowMillis, ZoneId zone) {
    this.nowMillis = nowMillis;
    this.zone = zone;
  }

  /** Returns an answer as a line of JSON. */
  public static ByteString json(Message answer) {
    return Text.of(new GoJson().message(answer).toString() + "\n");
  }

  /** Formats the current holder, the waiters and the previous holders. */
  public ByteString why(WhyResponse answer) {
    StringBuilder out = new StringBuilder(plain(answer.getSummary())).append('\n');
    if (answer.getIsStale()) {
      out.append(STALE).append('\n');
    }
    if (answer.getHoldsCount() > 0) {
      out.append(queue(answer)).append(labels(answer.getHolds(0)));
    }
    out.append(extent(answer));
    if (answer.getEndsCount() > 0) {
      out.append(ends(answer));
    }
    if (answer.getMoreEnds()) {
      out.append("Showing only the %s most recent holders.\n".formatted(answer.getEndsCount()));
    }
    if (answer.getSilentMembersCount() > 0) {
      out.append(plain(Words.list(answer.getSilentMembersList())))
          .append(" did not respond, so more recent renewals may be missing.\n");
    }
    return Text.of(out.toString());
  }

  /** Says which holds are listed, unless all are. */
  private static String extent(WhyResponse answer) {
    int listed = answer.getHoldsCount();
    if (listed == answer.getCount()) {
      return "";
    }
    if (answer.getMatching() == 0) {
      // A member of 0.6 does not count the matches, and lists the first holds.
      return listed == 0
          ? "None of %s matches.\n".formatted(Words.number(answer.getCount()))
          : "Showing the first %s of %s.\n".formatted(listed, Words.number(answer.getCount()));
    }
    int next = answer.getOffset() + listed;
    return "Showing %s of %s%s.%s\n"
        .formatted(
            listed == 0
                ? "none"
                : Words.number(answer.getOffset() + 1L) + " to " + Words.number(next),
            Words.number(answer.getMatching()),
            answer.getMatching() < answer.getCount()
                ? " matching, of " + Words.number(answer.getCount()) + " in all"
                : "",
            next < answer.getMatching() ? " For more, use --skip " + next + "." : "");
  }

  private String queue(WhyResponse answer) {
    boolean showsKeys = answer.getIsLease() || answer.getKind() == HoldKind.SERVICE;
    List<String> headings = new ArrayList<>(List.of("client", "state", "duration"));
    headings.addAll(showsKeys ? List.of("key", "value") : List.of("token"));
    headings.addAll(List.of("lease", "ttl left", "last renewal"));
    TextTable table = new TextTable(headings.toArray(String[]::new));
    boolean isFromHead =
        answer.getOffset() == 0
            && (answer.getMatching() == 0 || answer.getMatching() == answer.getCount());
    for (int i = 0; i < answer.getHoldsCount(); i++) {
      Hold hold = answer.getHolds(i);
      boolean isChosen = i > 0 && hold.getKey().equals(answer.getHolds(0).getHandOver().getTo());
      String state = role(answer, i) + (isChosen ? ", chosen as next" : "") + status(hold);
      List<String> row = new ArrayList<>(List.of(holder(hold), state, since(hold)));
      row.addAll(
          showsKeys
              ? List.of(plain(hold.getKey().toStringUtf8()), plain(value(hold)))
              : List.of(number(hold.getFencingToken())));
      row.addAll(
          List.of(
              GoText.leaseId(hold.getLeaseId()),
              i == 0 && isFromHead && answer.getRemainingMillis() >= 0
                  ? duration(answer.getRemainingMillis())
                  : "",
              hold.hasLastRenewal() ? renewal(hold.getLastRenewal()) : ""));
      table.row(row);
    }
    return table.text();
  }

  private static String role(WhyResponse answer, int position) {
    if (answer.getIsLease() || answer.getKind() == HoldKind.SERVICE) {
      return answer.getIsLease() ? "holding the lease" : "registered";
    }
    Hold hold = answer.getHolds(position);
    return hold.getState() == Hold.State.STATE_UNSPECIFIED
        ? roleByPosition(answer, position)
        : role(answer.getKind(), hold);
  }

  private static String role(HoldKind kind, Hold hold) {
    boolean isElection = kind == HoldKind.ELECTION && hold.getMode() == Hold.Mode.EXCLUSIVE;
    return switch (hold.getState()) {
          case HOLDING -> isElection ? "leading" : "holding";
          case WAITING -> isElection ? "on standby" : "waiting";
          case HOLDING_OR_WAITING, STATE_UNSPECIFIED, UNRECOGNIZED -> "holding or waiting";
        }
        + switch (hold.getMode()) {
          case READ -> ", reader";
          case WRITE -> ", writer";
          case PERMIT -> kind == HoldKind.SEMAPHORE ? "" : ", permit";
          case EXCLUSIVE, MODE_UNSPECIFIED, UNRECOGNIZED -> "";
        }
        + (hold.getIsInDoubt() ? ", in doubt" : "");
  }

  /** A member of 0.6 sends no states. */
  private static String roleByPosition(WhyResponse answer, int position) {
    boolean isWaiting = position >= answer.getCount() - answer.getWaiting();
    if (answer.getIsPartial() || (answer.getKind() == HoldKind.SEMAPHORE && position > 0)) {
      return "holding or waiting";
    }
    if (answer.getKind() == HoldKind.ELECTION) {
      return isWaiting ? "on standby" : "leading";
    }
    return isWaiting ? "waiting" : "holding";
  }

  private static String status(Hold hold) {
    return (hold.getPriority() == 0 ? "" : ", priority " + hold.getPriority())
        + (hold.getMissedHandOver()
            ? ", missed a hand-over"
            : hold.hasHandOver() ? ", asked to hand over" : "")
        + (hold.getLastRenewal().getConnection() == ConnectionState.UNOBSERVED
            ? ", connection not visible"
            : "")
        + switch (hold.getStatus()) {
          case DISCONNECTED -> ", disconnected";
          case UNRESPONSIVE -> ", unresponsive";
          case OVERDUE -> ", renewal overdue";
          case RENEWED, HOLDER_STATUS_UNSPECIFIED, UNRECOGNIZED -> "";
        };
  }

  private static String request(Hold hold, String name) {
    PendingHandOver request = hold.getHandOver();
    return plain(request.getBy())
        + " asked "
        + holder(hold)
        + " to hand over "
        + name
        + (request.getTo().isEmpty() ? "" : " to " + plain(request.getTo().toStringUtf8()))
        + (request.getWithinMillis() == 0 ? "" : " within " + duration(request.getWithinMillis()))
        + (request.getReason().isEmpty() ? "" : ": " + plain(request.getReason()));
  }

  /** Formats what a request to hand over has done, and what its deadline would end. */
  public String handOver(HandOverRequest request, HandOverResponse answer) {
    String lease = GoText.leaseId(answer.getLease());
    StringBuilder out =
        new StringBuilder(answer.getIsTold() ? "Asked" : "Recorded a request for")
            .append(" the holder of " + plain(request.getName().toStringUtf8()))
            .append(" (token " + answer.getToken() + ", lease " + lease + ") to hand over")
            .append(request.getTo().isEmpty() ? ".\n" : " to " + plain(request.getTo()) + ".\n");
    if (answer.getSteppedBack() > 0) {
      out.append(Words.count(answer.getSteppedBack(), "waiter") + " stepped back.\n");
    }
    // An earlier request with an earlier deadline stays in force.
    PendingHandOver inForce = answer.getHandOver();
    if (inForce.getWithinMillis() > 0) {
      out.append("Unless it releases by " + time(inForce.getMillis() + inForce.getWithinMillis()))
          .append(", its lease is no longer renewed, and expires with all its locks and keys")
          .append(answer.getLeaseKeysCount() == 0 ? ".\n" : ":\n");
      answer.getLeaseKeysList().forEach(key -> out.append("  " + plain(key.toStringUtf8()) + "\n"));
      if (answer.getMoreLeaseKeys()) {
        out.append("  and more; see leasectl lease timetolive --keys " + lease + "\n");
      }
    }
    return out.toString();
  }

  private static String labels(Hold hold) {
    Map<String, String> labels = new TreeMap<>(hold.getHolder().getLabelsMap());
    labels.keySet().removeAll(PLACE_LABELS);
    return labels.isEmpty()
        ? ""
        : plain(
                labels.entrySet().stream()
                    .map(
                        label ->
                            label.getKey().equals(Words.ELLIPSIS)
                                ? "and " + label.getValue()
                                : label.toString())
                    .collect(
                        Collectors.joining(", ", "Labels of " + hold.getDisplayName() + ": ", "")))
            + "\n";
  }

  private String ends(WhyResponse answer) {
    TextTable table = new TextTable("previous holder", "token", "ended", "reason", "by");
    for (End end : answer.getEndsList()) {
      table.row(
          List.of(
              holder(end.getHold())
                  + (end.getHold().getState() == Hold.State.HOLDING_OR_WAITING
                      ? ", held or waited"
                      : ""),
              number(end.getHold().getFencingToken()),
              time(end.getMillis()),
              reason(end),
              by(end.getByUser(), end.getByAddress())));
    }
    return table.text();
  }

  private static String reason(End end) {
    if (end.getHold().getMissedHandOver()) {
      return "expired after a missed hand-over";
    }
    return end.getReleased() ? "released" : end.getCause().name().toLowerCase(Locale.ROOT);
  }

  /** Returns a table of locks, read-write locks and semaphores. */
  public ByteString locks(List<HoldsResponse.Group> groups) {
    return queues(groups, "name", "holder", "held for", "token", "waiting");
  }

  public ByteString elections(List<HoldsResponse.Group> groups) {
    return queues(groups, "name", "leader", "leading for", "token", "on standby");
  }

  private ByteString queues(List<HoldsResponse.Group> groups, String... headings) {
    TextTable table = new TextTable(headings);
    for (HoldsResponse.Group group : groups) {
      Hold first = group.getHolds(0);
      if (first.getState() == Hold.State.WAITING) {
        String blocker = plain(group.getBlocker().getKey().toStringUtf8());
        table.row(
            List.of(
                plain(group.getName().toStringUtf8()),
                "none: blocked by " + blocker,
                "",
                "",
                number(group.getWaiting())));
        continue;
      }
      int others = group.getCount() - 1;
      // Only its clients know how many permits a semaphore has.
      boolean isUnknown =
          group.getHoldsList().stream()
                  .anyMatch(hold -> hold.getState() == Hold.State.HOLDING_OR_WAITING)
              || group.getKind() == HoldKind.SEMAPHORE;
      int waiting = isUnknown ? others : group.getWaiting();
      table.row(
          List.of(
              plain(group.getName().toStringUtf8()),
              holder(first)
                  + (others > waiting ? " and " + Words.count(others - waiting, "other") : ""),
              since(first),
              number(first.getFencingToken()),
              (waiting > group.getWaiting() ? "up to " : "") + number(waiting)));
    }
    return Text.of(table.text());
  }

  /** Returns a table of leases with their holders. */
  public static ByteString leases(EndingSoonResponse answer) {
    if (answer.getLeasesCount() == 0) {
      return Text.of("No leases found.\n");
    }
    TextTable table = new TextTable("lease", "holder", "ttl", "ttl left");
    for (EndingSoonResponse.EndingLease lease : answer.getLeasesList()) {
      table.row(
          List.of(
              GoText.leaseId(lease.getLeaseId()),
              holder(lease.getHolder(), ""),
              duration(lease.getTtlMillis()),
              duration(lease.getRemainingMillis())));
    }
    return Text.of(table.text());
  }

  /** Returns a table of instances, each under its service. */
  public ByteString services(List<HoldsResponse.Group> groups) {
    TextTable table = new TextTable("service", "instance", "value", "holder", "registered for");
    for (HoldsResponse.Group group : groups) {
      String name = group.getName().toStringUtf8();
      for (Hold hold : group.getHoldsList()) {
        String key = hold.getKey().toStringUtf8();
        table.row(
            List.of(
                plain(name),
                plain(key.startsWith(name + "/") ? key.substring(name.length() + 1) : key),
                plain(value(hold)),
                holder(hold.getHolder(), ""),
                age(hold.getSinceMillis())));
      }
      if (group.getCount() > group.getHoldsCount()) {
        table.row(
            List.of(
                plain(name),
                "and " + Words.number(group.getCount() - group.getHoldsCount()) + " more",
                "",
                "",
                ""));
      }
    }
    return Text.of(table.text());
  }

  /** Formats a cluster's problems and their fixes. */
  public ByteString findings(ExamineResponse answer) {
    if (answer.getFindingsCount() == 0) {
      return Text.of("No problems found. Checked: " + Words.list(answer.getExaminedList()) + ".\n");
    }
    StringBuilder out = new StringBuilder();
    for (ExamineResponse.Finding finding : answer.getFindingsList()) {
      out.append(finding.getSeverity().name())
          .append(finding.getMember().isEmpty() ? "" : " " + plain(finding.getMember()))
          .append(": ")
          .append(plain(finding.getText()))
          .append("\n    fix: ")
          .append(plain(finding.getRemedy()))
          .append('\n');
    }
    return Text.of(out.toString());
  }

  /** Returns events, a line each. */
  public ByteString events(EventsResponse answer) {
    StringBuilder out = new StringBuilder();
    if (answer.getMissed()) {
      out.append("(earlier events are no longer available)\n");
    }
    for (Event event : answer.getEventsList()) {
      out.append(time(event.getMillis())).append("  ").append(text(event)).append('\n');
    }
    return Text.of(out.toString());
  }

  private String text(Event event) {
    String name = plain(event.getName().toStringUtf8());
    String now = event.hasHold() ? holder(event.getHold()) : "";
    String former = event.hasFormer() ? holder(event.getFormer()) : "";
    String by = by(event.getByUser(), event.getByAddress());
    String actor = by.isEmpty() ? "" : " by " + by;
    String because =
        switch (event.getCause()) {
          case EXPIRED -> " (lease expired" + missed(event.getFormer()) + ")";
          case REVOKED -> " (lease revoked" + actor + ")";
          case DELETED -> " (key deleted" + actor + ")";
          case OVERWRITTEN -> " (key overwritten" + actor + ")";
          case RESTORED, END_CAUSE_UNSPECIFIED, UNRECOGNIZED -> "";
        };
    String lease = "lease " + GoText.leaseId(event.getHold().getLeaseId());
    String held = lease + (now.isEmpty() ? "" : " (" + now + ")");
    return switch (event.getType()) {
      case LEASE_GRANTED -> lease + " granted" + (now.isEmpty() ? "" : " to " + now);
      case LEASE_AT_RISK -> held + " is at risk: less than a third of its TTL is left";
      case LEASE_EXPIRED -> held + " expired" + missed(event.getHold());
      case LEASE_REVOKED -> held + " revoked" + actor;
      case ACQUIRED -> name + " acquired by " + now;
      case HANDED_OVER -> name + " passed from " + former + because + " to " + now;
      case RELEASED -> name + " is free, last held by " + former + because;
      case HAND_OVER_REQUESTED -> request(event.getHold(), name);
      case HAND_OVER_OVERDUE ->
          name + " was not handed over in time: the cluster withholds the renewals of " + held;
      case LEADER_CHANGED ->
          plain(event.getMember()) + " became the cluster's leader in term " + event.getTerm();
      case MEMBER_CHANGED ->
          plain(event.getMember()) + " joined the cluster or changed its address";
      case MEMBER_LEFT -> plain(event.getMember()) + " left the cluster";
      case RESTORED_CLUSTER -> "cluster restored from a backup";
      case TYPE_UNSPECIFIED, UNRECOGNIZED -> "unknown event; upgrade leasectl to display it";
    };
  }

  private static String missed(Hold hold) {
    return hold.getMissedHandOver() ? " after a missed hand-over" : "";
  }

  private static String holder(Hold hold) {
    return holder(hold.getHolder(), value(hold));
  }

  private static String value(Hold hold) {
    return hold.getValue().toStringUtf8() + (hold.getIsValueCut() ? Words.ELLIPSIS : "");
  }

  /**
   * Returns a short description of a holder.
   *
   * @param value the value of its key, used if it has no name
   */
  public static String holder(Holder holder, String value) {
    String host = holder.getLabelsOrDefault("host", holder.getHost());
    String process = holder.getLabelsOrDefault("process", "");
    String place = host + (process.isEmpty() ? "" : ":" + process);
    String service = holder.getLabelsOrDefault("service", "");
    if (!service.isEmpty()) {
      place = place.isEmpty() ? service : service + " on " + place;
    }
    String name = holder.getName().isEmpty() ? holder.getUser() : holder.getName();
    if (name.isEmpty()) {
      name = value;
    }
    return plain(name.isEmpty() ? place : place.isEmpty() ? name : name + " (" + place + ")");
  }

  private String renewal(LastRenewal renewal) {
    return age(renewal.getMillis()) + " ago via " + plain(renewal.getMember());
  }

  private static String by(String user, String address) {
    return plain(user.isEmpty() ? address : user + " from " + address);
  }

  private static String number(long number) {
    return number == 0 ? "" : Long.toString(number);
  }

  private String time(long millis) {
    return TIME.format(Instant.ofEpochMilli(millis).atZone(zone));
  }

  /** A holder may have waited first, so the time at which it asked is no substitute. */
  private String since(Hold hold) {
    return age(
        hold.getState() == Hold.State.HOLDING
            ? hold.getAcquiredMillis()
            : Math.max(hold.getSinceMillis(), hold.getAcquiredMillis()));
  }

  private String age(long millis) {
    return millis == 0 ? "" : duration(Math.max(0, nowMillis - millis));
  }

  private static String duration(long millis) {
    Duration left = Duration.ofMillis(millis);
    if (left.toDays() > 0) {
      return left.toDays() + "d" + left.toHoursPart() + "h";
    }
    if (left.toHours() > 0) {
      return left.toHours() + "h" + left.toMinutesPart() + "m";
    }
    return left.toMinutes() > 0
        ? left.toMinutes() + "m" + left.toSecondsPart() + "s"
        : String.format(Locale.ROOT, "%.1fs", millis / 1000.0);
  }

  /** Returns text that cannot move the cursor or colour the terminal. */
  public static String plain(String text) {
    StringBuilder out = new StringBuilder(text.length());
    text.codePoints()
        .forEach(
            c -> {
              if (Character.isISOControl(c) || Character.getType(c) == Character.FORMAT) {
                out.append(String.format(Locale.ROOT, "\\u%04x", c));
              } else {
                out.appendCodePoint(c);
              }
            });
    return out.toString();
  }
}
