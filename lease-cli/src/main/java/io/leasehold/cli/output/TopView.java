package io.leasehold.cli.output;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;

/** Renders one frame of {@code top} as text. */
public final class TopView {
  /** Holds a member's per-second rates; empty where unknown. */
  public record Rates(
      OptionalDouble renewals, OptionalDouble grants, OptionalDouble ends, OptionalDouble keys) {
    public static Rates unknown() {
      return new Rates(
          OptionalDouble.empty(),
          OptionalDouble.empty(),
          OptionalDouble.empty(),
          OptionalDouble.empty());
    }
  }

  /**
   * Holds a member's row.
   *
   * @param lag log entries that it or another member knows to be committed, and that it has not
   *     applied
   * @param problem why it does not respond, or the error it reports; empty if healthy
   */
  public record MemberLine(
      String endpoint,
      String role,
      long term,
      long index,
      long lag,
      long dbBytes,
      Rates rates,
      String problem) {}

  /**
   * Holds a lease's row.
   *
   * @param holder its holder; empty if the cluster does not report one
   */
  public record LeaseLine(long id, Duration left, Duration ttl, int keys, String holder) {
    public LeaseLine(long id, Duration left, Duration ttl, int keys) {
      this(id, left, ttl, keys, "");
    }
  }

  /**
   * Holds the data of one frame.
   *
   * @param leader the leader, whether or not it is shown; empty if there is none
   * @param asked the number of leases queried for their remaining time
   */
  public record Frame(
      long wallMillis,
      List<MemberLine> members,
      String leader,
      long leases,
      int asked,
      List<LeaseLine> soonest) {}

  private TopView() {}

  public static String text(Frame frame) {
    List<MemberLine> members = frame.members();
    long answering = members.stream().filter(one -> !one.role().equals("down")).count();
    String leader = frame.leader().isEmpty() ? "none" : frame.leader();
    StringBuilder out = new StringBuilder();
    out.append(Instant.ofEpochMilli(frame.wallMillis()).truncatedTo(ChronoUnit.SECONDS))
        .append(
            "  %d of %d members answer, leader %s\n\n"
                .formatted(answering, members.size(), leader));
    List<List<String>> rows = new ArrayList<>();
    rows.add(
        List.of(
            "MEMBER", "ROLE", "TERM", "INDEX", "LAG", "DB SIZE", "RENEW/S", "GRANT/S", "END/S",
            "KEYS/S", "PROBLEM"));
    members.forEach(one -> rows.add(row(one)));
    columns(out, rows);
    out.append("\n%d leases".formatted(frame.leases()));
    if (frame.asked() < frame.leases()) {
      out.append(", of which %d were asked".formatted(frame.asked()));
    }
    out.append(frame.soonest().isEmpty() ? "\n" : "; these end soonest\n\n");
    if (!frame.soonest().isEmpty()) {
      List<List<String>> leases = new ArrayList<>();
      boolean hasHolders = frame.soonest().stream().anyMatch(one -> !one.holder().isEmpty());
      List<String> headings = List.of("LEASE", "LEFT", "TTL", "KEYS", "HOLDER");
      int columns = hasHolders ? headings.size() : headings.size() - 1;
      leases.add(headings.subList(0, columns));
      for (LeaseLine one : frame.soonest()) {
        List<String> cells =
            List.of(
                GoText.leaseId(one.id()),
                one.left().toSeconds() + "s",
                one.ttl().toSeconds() + "s",
                Integer.toString(one.keys()),
                one.holder());
        leases.add(cells.subList(0, columns));
      }
      columns(out, leases);
    }
    return out.toString();
  }

  private static List<String> row(MemberLine one) {
    if (one.role().equals("down")) {
      return List.of(one.endpoint(), "down", "-", "-", "-", "-", "-", "-", "-", "-", one.problem());
    }
    return List.of(
        one.endpoint(),
        one.role(),
        Long.toUnsignedString(one.term()),
        Long.toUnsignedString(one.index()),
        Long.toString(one.lag()),
        GoText.size(one.dbBytes()),
        rate(one.rates().renewals()),
        rate(one.rates().grants()),
        rate(one.rates().ends()),
        rate(one.rates().keys()),
        one.problem());
  }

  private static String rate(OptionalDouble rate) {
    return rate.isPresent() ? String.format(Locale.ROOT, "%.1f", rate.getAsDouble()) : "-";
  }

  /** Aligns names left and numbers right, and leaves the last column unpadded. */
  private static void columns(StringBuilder out, List<List<String>> rows) {
    int last = rows.get(0).size() - 1;
    int[] widths = new int[last + 1];
    for (List<String> row : rows) {
      for (int i = 0; i <= last; i++) {
        widths[i] = Math.max(widths[i], row.get(i).length());
      }
    }
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i <= last; i++) {
        String gap = " ".repeat(widths[i] - row.get(i).length());
        boolean isName = i == 0 || (i == 1 && last > 3) || i == 10;
        line.append(isName ? row.get(i) + gap : gap + row.get(i)).append("  ");
      }
      out.append(line.toString().stripTrailing()).append('\n');
    }
  }
}
