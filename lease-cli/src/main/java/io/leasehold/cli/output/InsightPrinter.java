package io.leasehold.cli.output;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.leasehold.api.v1.End;
import io.leasehold.api.v1.EndingSoonResponse;
import io.leasehold.api.v1.Event;
import io.leasehold.api.v1.EventsResponse;
import io.leasehold.api.v1.ExamineResponse;
import io.leasehold.api.v1.Hold;
import io.leasehold.api.v1.HoldKind;
import io.leasehold.api.v1.Holder;
import io.leasehold.api.v1.HoldsResponse;
import io.leasehold.api.v1.LastRenewal;
import io.leasehold.api.v1.WhyResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/**
 * Formats the output of leasectl's diagnostic commands: lock holders and waiters, expiring leases,
 * services, cluster problems and events. Escapes control characters in user-supplied text.
 * Immutable.
 */
public final class InsightPrinter {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS", Locale.ROOT);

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
      out.append("The cluster has no leader: this is what the member knew last.\n");
    }
    if (answer.getHoldsCount() > 0) {
      TextTable table =
          new TextTable(
              answer.getKind() == HoldKind.SEMAPHORE ? "holds or waits" : "holder",
              "since",
              "token",
              "lease",
              "left",
              "last renewal");
      for (int i = 0; i < answer.getHoldsCount(); i++) {
        Hold hold = answer.getHolds(i);
        boolean isFirst = i == 0;
        boolean isWaiting = i >= answer.getCount() - answer.getWaiting();
        table.row(
            List.of(
                (isWaiting ? "waits: " : "") + holder(hold),
                since(hold),
                number(hold.getFencingToken()),
                GoText.leaseId(hold.getLeaseId()),
                isFirst && answer.getRemainingMillis() >= 0
                    ? duration(answer.getRemainingMillis())
                    : "",
                hold.hasLastRenewal() ? renewal(hold.getLastRenewal()) : ""));
      }
      out.append(table.text());
    }
    if (answer.getEndsCount() > 0) {
      TextTable table = new TextTable("held before", "token", "ended", "because", "by");
      for (End end : answer.getEndsList()) {
        table.row(
            List.of(
                holder(end.getHold()),
                number(end.getHold().getFencingToken()),
                time(end.getMillis()),
                end.getCause().name().toLowerCase(Locale.ROOT),
                by(end.getByUser(), end.getByAddress())));
      }
      out.append(table.text());
    }
    if (answer.getSilentMembersCount() > 0) {
      out.append("Did not answer, and may have seen a later renewal: ")
          .append(String.join(", ", answer.getSilentMembersList()))
          .append('\n');
    }
    return Text.of(out.toString());
  }

  /** Returns a table of what is held. */
  public ByteString holds(List<HoldsResponse.Group> groups) {
    TextTable table = new TextTable("name", "holder", "since", "token", "others");
    for (HoldsResponse.Group group : groups) {
      Hold first = group.getHolds(0);
      table.row(
          List.of(
              plain(group.getName().toStringUtf8()),
              holder(first),
              since(first),
              number(first.getFencingToken()),
              number(group.getCount() - 1L)));
    }
    return Text.of(table.text());
  }

  /** Returns a table of leases with their holders. */
  public static ByteString leases(EndingSoonResponse answer) {
    TextTable table = new TextTable("lease", "holder", "ttl", "left");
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
    TextTable table = new TextTable("service", "instance", "value", "holder", "since");
    for (HoldsResponse.Group group : groups) {
      String name = group.getName().toStringUtf8();
      for (Hold hold : group.getHoldsList()) {
        String key = hold.getKey().toStringUtf8();
        table.row(
            List.of(
                plain(name),
                plain(key.startsWith(name + "/") ? key.substring(name.length() + 1) : key),
                plain(hold.getValue().toStringUtf8()),
                holder(hold),
                age(hold.getSinceMillis())));
      }
      if (group.getCount() > group.getHoldsCount()) {
        table.row(
            List.of(plain(name), (group.getCount() - group.getHoldsCount()) + " more", "", "", ""));
      }
    }
    return Text.of(table.text());
  }

  /** Formats a cluster's problems and their fixes. */
  public ByteString findings(ExamineResponse answer) {
    if (answer.getFindingsCount() == 0) {
      return Text.of(
          "All is well. Looked at: " + String.join("; ", answer.getExaminedList()) + ".\n");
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
      out.append("(earlier events are not remembered)\n");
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
    String because =
        event.getCause().name().toLowerCase(Locale.ROOT) + (by.isEmpty() ? "" : " by " + by);
    String lease = " (lease " + GoText.leaseId(event.getHold().getLeaseId()) + ")";
    return switch (event.getType()) {
      case LEASE_GRANTED -> "lease granted to " + now + lease;
      case LEASE_AT_RISK -> "lease at risk: " + now + " did not renew it in time" + lease;
      case LEASE_EXPIRED -> "lease expired of " + now + lease;
      case LEASE_REVOKED -> "lease revoked of " + now + (by.isEmpty() ? "" : " by " + by) + lease;
      case ACQUIRED -> name + " acquired by " + now;
      case HANDED_OVER -> name + " handed over from " + former + " (" + because + ") to " + now;
      case RELEASED -> name + " free: " + former + " had it (" + because + ")";
      case LEADER_CHANGED -> plain(event.getMember()) + " leads term " + event.getTerm();
      case MEMBER_CHANGED -> plain(event.getMember()) + " has joined or moved";
      case MEMBER_LEFT -> plain(event.getMember()) + " has left the cluster";
      case RESTORED_CLUSTER -> "cluster restored from a backup";
      case TYPE_UNSPECIFIED, UNRECOGNIZED -> "an event that this leasectl does not know";
    };
  }

  private static String holder(Hold hold) {
    return holder(hold.getHolder(), hold.getValue().toStringUtf8());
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
    return age(renewal.getMillis()) + " ago through " + plain(renewal.getMember());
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

  private String since(Hold hold) {
    return age(Math.max(hold.getSinceMillis(), hold.getAcquiredMillis()));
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
  private static String plain(String text) {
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
