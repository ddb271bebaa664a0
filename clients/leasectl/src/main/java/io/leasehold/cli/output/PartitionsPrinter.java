package io.leasehold.cli.output;

import static io.leasehold.cli.output.InsightPrinter.plain;

import io.leasehold.api.v1.PartitionSet;
import io.leasehold.core.text.Words;
import java.util.List;
import java.util.StringJoiner;

/** Formats the output of {@code partitions}. Stateless. */
public final class PartitionsPrinter {
  /** Keeps a table narrow; the JSON has all numbers. */
  private static final int NUMBERS_LENGTH_MAX = 60;

  private PartitionsPrinter() {}

  /** Returns a table of names with their totals, followed by any instances and moves. */
  public static String text(List<PartitionSet> sets) {
    TextTable table =
        new TextTable("name", "partitions", "unowned", "moving", "instances", "away", "refused");
    for (PartitionSet set : sets) {
      table.row(
          List.of(
              plain(set.getName()),
              Words.number(set.getCount()),
              Words.number(set.getUnowned()),
              Words.number(set.getMoving()),
              Words.number(set.getPresent()),
              Words.number(set.getAway()),
              Words.number(set.getRefused())));
    }
    PartitionSet first = sets.get(0);
    return table.text()
        + (first.getInstancesCount() == 0 ? "" : instances(first))
        + (first.getMovesCount() == 0 ? "" : moves(first));
  }

  private static String instances(PartitionSet set) {
    TextTable table = new TextTable("instance", "state", "lease", "holds", "partitions");
    for (PartitionSet.Instance instance : set.getInstancesList()) {
      table.row(
          List.of(
              plain(instance.getName()),
              instance.getCount() != set.getCount()
                  ? "refused: expects " + Words.count(instance.getCount(), "partition")
                  : instance.getIsAway() ? "away" : "present",
              GoText.leaseId(instance.getLeaseId()),
              Words.number(instance.getHeldCount()),
              ranges(instance.getHeldList())));
    }
    return table.text();
  }

  private static String moves(PartitionSet set) {
    TextTable table = new TextTable("state", "from", "to", "count", "partitions");
    for (PartitionSet.Move move : set.getMovesList()) {
      table.row(
          List.of(
              !move.getFrom().isEmpty() ? "moving" : move.getIsReserved() ? "reserved" : "unowned",
              plain(move.getFrom()),
              plain(move.getTo()),
              Words.number(move.getPartitionsCount()),
              ranges(move.getPartitionsList())));
    }
    return table.text();
  }

  /** Returns ascending numbers as "0-3, 7". */
  private static String ranges(List<Integer> numbers) {
    StringJoiner out = new StringJoiner(", ");
    int first = 0;
    for (int i = 0; i < numbers.size(); i++) {
      if (i + 1 == numbers.size() || numbers.get(i + 1) - numbers.get(i) > 1) {
        if (out.length() > NUMBERS_LENGTH_MAX) {
          return out.add(Words.ELLIPSIS).toString();
        }
        out.add(numbers.get(first) + (first == i ? "" : "-" + numbers.get(i)));
        first = i + 1;
      }
    }
    return out.toString();
  }
}
