package io.leasehold.cli.output;

import io.leasehold.core.text.Words;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;

/** Renders one frame of {@code top} as text. */
public final class TopView {
  private static final String DOWN = "down";
  private static final String UNKNOWN = "unknown";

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
      String problem) {
    /** Stands for a member that reported no status. One that refused the request is not down. */
    public static MemberLine without(String endpoint, boolean hasRefused, String problem) {
      return new MemberLine(
          endpoint, hasRefused ? UNKNOWN : DOWN, 0, 0, 0, 0, Rates.unknown(), problem);
    }

    boolean hasStatus() {
      return !role.equals(DOWN) && !role.equals(UNKNOWN);
    }
  }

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
   * Holds what is known about the leases.
   *
   * @param compared how many of them {@code soonest} was chosen from
   * @param isOwnOnly whether the user sees only its own leases
   * @param problem why nothing is known; empty otherwise
   */
  public record Leases(
      long total, long compared, boolean isOwnOnly, List<LeaseLine> soonest, String problem) {
    public static Leases unknown(String problem) {
      return new Leases(0, 0, false, List.of(), problem);
    }
  }

  /**
   * Holds the data of one frame.
   *
   * @param isWholeCluster whether the endpoints are those of all members
   * @param leader the leader, whether or not it is shown; empty if no endpoint reports one
   */
  public record Frame(
      long wallMillis,
      List<MemberLine> members,
      boolean isWholeCluster,
      String leader,
      Leases leases) {}

  private TopView() {}

  public static String text(Frame frame) {
    List<MemberLine> members = frame.members();
    long answering = members.stream().filter(MemberLine::hasStatus).count();
    String leader = !frame.leader().isEmpty() ? frame.leader() : answering == 0 ? UNKNOWN : "none";
    StringBuilder out = new StringBuilder();
    out.append(Instant.ofEpochMilli(frame.wallMillis()).truncatedTo(ChronoUnit.SECONDS))
        .append(
            "  %s responding: %d/%d, leader %s\n\n"
                .formatted(
                    frame.isWholeCluster() ? "members" : "endpoints",
                    answering,
                    members.size(),
                    leader));
    List<List<String>> rows = new ArrayList<>();
    rows.add(
        List.of(
            "MEMBER", "ROLE", "TERM", "INDEX", "LAG", "DB SIZE", "RENEW/S", "GRANT/S", "END/S",
            "KEYS/S", "PROBLEM"));
    members.forEach(one -> rows.add(row(one)));
    columns(out, rows);
    List<LeaseLine> soonest = frame.leases().soonest();
    out.append('\n').append(heading(frame.leases())).append(soonest.isEmpty() ? "\n" : "\n\n");
    if (!soonest.isEmpty()) {
      List<List<String>> leases = new ArrayList<>();
      boolean hasHolders = soonest.stream().anyMatch(one -> !one.holder().isEmpty());
      List<String> headings = List.of("LEASE", "LEFT", "TTL", "KEYS", "HOLDER");
      int columns = hasHolders ? headings.size() : headings.size() - 1;
      leases.add(headings.subList(0, columns));
      for (LeaseLine one : soonest) {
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

  private static String heading(Leases leases) {
    if (!leases.problem().isEmpty()) {
      return "Leases: unknown (" + leases.problem() + ")";
    }
    String total =
        Words.count(leases.total(), "lease") + (leases.isOwnOnly() ? " owned by you" : "");
    if (leases.soonest().isEmpty() || leases.total() == 1) {
      return total;
    }
    return total
        + (leases.soonest().size() == 1 ? "; this one expires soonest" : "; these expire soonest")
        + (leases.compared() < leases.total()
            ? " in a sample of " + Words.number(leases.compared())
            : "");
  }

  private static List<String> row(MemberLine one) {
    if (!one.hasStatus()) {
      return List.of(
          one.endpoint(), one.role(), "-", "-", "-", "-", "-", "-", "-", "-", one.problem());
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
