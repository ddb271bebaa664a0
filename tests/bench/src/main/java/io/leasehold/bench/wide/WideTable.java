package io.leasehold.bench.wide;

import io.leasehold.bench.wide.CellException.Reason;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects the cells of {@code bench wide}, and renders them as Markdown. Main thread only. */
public final class WideTable {
  private static final MathContext TWO_DIGITS = new MathContext(2);
  private static final double ROUNDS_TO_ONE = 0.995;

  /** Requests that differ by less than this factor between the sizes are shown once. */
  private static final double SAME_REQUESTS = 1.25;

  private final Map<Position, List<Cost>> costs = new HashMap<>();
  private final Map<Position, Reason> ends = new HashMap<>();
  private final List<String> leftOut = new ArrayList<>();

  private record Position(Feature feature, Client client) {}

  /**
   * Holds what one {@linkplain Feature.Unit unit} of a feature costs.
   *
   * @param seconds the CPU time of the interface
   */
  record Cost(double seconds, double memberSeconds, double requests, double share) {
    String describe(Feature feature, Client client) {
      if (feature.unit() == Feature.Unit.SHARE) {
        return percent(share);
      }
      return client.kind() == Client.Kind.PEER_LIBRARY
          ? time(seconds)
          : "%s, %s requests, member %s"
              .formatted(time(seconds), rounded(requests), time(memberSeconds));
    }
  }

  /** Adds the cost on the small input, or after that the cost on the large one. */
  void add(Feature feature, Client client, Cost cost) {
    costs.computeIfAbsent(new Position(feature, client), unknown -> new ArrayList<>()).add(cost);
  }

  /** Records why a cell gets no further figure. */
  void end(Feature feature, Client client, Reason reason) {
    ends.put(new Position(feature, client), reason);
  }

  boolean hasEnded(Feature feature, Client client) {
    return ends.containsKey(new Position(feature, client));
  }

  void leaveOut(Client client, String need) {
    leftOut.add("%s is left out, for lack of %s.\n".formatted(client.label(), need));
  }

  public boolean hasFailures() {
    return !ends.isEmpty();
  }

  public String render(String commit, LocalDate date) {
    return "Commit `%s`, %s, JDK %s, %d processors.\n"
            .formatted(
                commit,
                date,
                System.getProperty("java.version"),
                Runtime.getRuntime().availableProcessors())
        + String.join("", leftOut)
        + table(Client.Kind.LIBRARY, clients(Client.Kind.PEER_LIBRARY))
        + table(Client.Kind.TOOL, List.of());
  }

  /** Returns the interfaces of a kind that have cells. */
  private List<Client> clients(Client.Kind kind) {
    return Stream.of(Client.values())
        .filter(client -> client.kind() == kind)
        .filter(client -> Stream.of(Feature.values()).anyMatch(row -> !cell(row, client).isEmpty()))
        .toList();
  }

  /** Peers have few features, so they share the last column. */
  private String table(Client.Kind kind, List<Client> peers) {
    List<Client> columns = clients(kind);
    List<String> headings = new ArrayList<>(columns.stream().map(Client::heading).toList());
    if (!peers.isEmpty()) {
      headings.add("peers");
    }
    if (headings.isEmpty()) {
      return "";
    }
    StringBuilder text = new StringBuilder("\n");
    text.append(row("feature", "small input", headings));
    text.append("|---|---|").append("---:|".repeat(headings.size())).append('\n');
    for (Feature feature : Feature.values()) {
      List<String> cells = new ArrayList<>();
      columns.forEach(client -> cells.add(cell(feature, client)));
      if (!peers.isEmpty()) {
        cells.add(peersCell(feature, peers));
      }
      if (!cells.stream().allMatch(String::isEmpty)) {
        cells.replaceAll(cell -> cell.isEmpty() ? "–" : cell);
        text.append(row(feature.title(), feature.input().describe(), cells));
      }
    }
    return text.toString();
  }

  private static String row(String feature, String input, List<String> cells) {
    return "| %s | %s | %s |\n".formatted(feature, input, String.join(" | ", cells));
  }

  private String peersCell(Feature feature, List<Client> peers) {
    return peers.stream()
        .filter(peer -> !cell(feature, peer).isEmpty())
        .map(peer -> peer.heading() + " " + cell(feature, peer))
        .collect(Collectors.joining("<br>"));
  }

  /** Returns an empty text if the interface does not have the feature. */
  private String cell(Feature feature, Client client) {
    Position position = new Position(feature, client);
    List<Cost> sizes = costs.getOrDefault(position, List.of());
    List<String> parts = new ArrayList<>();
    if (feature.unit() == Feature.Unit.SHARE) {
      sizes.forEach(cost -> parts.add(percent(cost.share())));
    } else if (!sizes.isEmpty()) {
      parts.add(figures(sizes, client));
    }
    if (ends.containsKey(position)) {
      parts.add("**" + ends.get(position) + "**");
    }
    return String.join(" → ", parts);
  }

  private static String figures(List<Cost> sizes, Client client) {
    Cost small = sizes.get(0);
    Cost large = sizes.get(sizes.size() - 1);
    String text = time(small.seconds());
    if (sizes.size() > 1) {
      text += " ×" + rounded(large.seconds() / small.seconds());
    }
    if (client.kind() == Client.Kind.PEER_LIBRARY) {
      return text;
    }
    double fewer = Math.min(small.requests(), large.requests());
    boolean differ = Math.max(small.requests(), large.requests()) > SAME_REQUESTS * fewer + 0.05;
    return "%s (%s%s)"
        .formatted(
            text, rounded(small.requests()), differ ? " → " + rounded(large.requests()) : "");
  }

  private static String time(double seconds) {
    if (seconds >= ROUNDS_TO_ONE) {
      return rounded(seconds) + " s";
    }
    double millis = seconds * 1e3;
    return millis >= ROUNDS_TO_ONE ? rounded(millis) + " ms" : rounded(millis * 1e3) + " µs";
  }

  private static String percent(double share) {
    return Math.round(share * 100) + " %";
  }

  /** Returns at most two significant digits and two decimal places. */
  private static String rounded(double value) {
    if (!Double.isFinite(value)) {
      return "?";
    }
    BigDecimal hundredths = BigDecimal.valueOf(Math.round(value * 100), 2);
    return hundredths.round(TWO_DIGITS).stripTrailingZeros().toPlainString();
  }
}
