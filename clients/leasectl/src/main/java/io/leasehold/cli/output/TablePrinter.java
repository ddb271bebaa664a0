package io.leasehold.cli.output;

import com.google.protobuf.ByteString;
import io.leasehold.cli.flag.Durations;
import java.util.List;
import java.util.stream.Stream;

/** Prints responses as bordered tables, for the commands where etcdctl does. */
public final class TablePrinter extends SimplePrinter {
  public TablePrinter() {
    super(false, false);
  }

  @Override
  ByteString rows(Stream<List<String>> rows, String... headings) {
    TextTable table = new TextTable(headings);
    rows.forEach(table::row);
    return Text.of(table.text());
  }

  @Override
  public ByteString healths(List<EndpointHealth> all) {
    return rows(all.stream().map(TablePrinter::row), "endpoint", "health", "took", "error");
  }

  private static List<String> row(EndpointHealth one) {
    return List.of(
        one.endpoint(), Boolean.toString(one.isHealthy()), Durations.text(one.took()), one.error());
  }
}
