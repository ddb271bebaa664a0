package io.leasehold.bench.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.leasehold.bench.scenario.BenchProgress;
import io.leasehold.harness.LoopDisk;
import io.leasehold.harness.Server;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that short runs on real clusters fill the published tables, regardless of the values. */
@Tag("long")
@Timeout(600)
final class TablePublisherIT {
  private static final String CELL = " \\| [\\d.,]+ \\(\\S+\\)";

  @TempDir Path temp;

  @Test
  void measuresBesideCuratorAlsoAfterAPause() throws Exception {
    List<TableSection.Row> rows = PublishedTables.named("curator").sections().get(0).rows();

    String page =
        publish(
            List.of(TableColumn.LEASEHOLD, TableColumn.CURATOR),
            new TableSection("Locks", "--rounds 2", 1, rows));

    assertThat(page).containsPattern("Curator 5[\\d.]+, ZooKeeper 3[\\d.]+ \\|");
    rows.forEach(row -> assertThat(page).containsPattern(row.label() + CELL + CELL));
  }

  @Test
  void measuresAllSystemsOnJournalledDisks() throws Exception {
    assumeThat(LoopDisk.reasonUnmountable()).isNull();
    assumeThat(Server.present()).contains(Server.ETCD);
    Server.FORMER.assumeBuilt();
    PublishedTable table = PublishedTables.named("journalled");
    TableSection full = table.sections().get(0);

    String page =
        publish(
            table.columns(),
            new TableSection(
                "Writes", full.options() + " --rounds 1", 1, full.warmUpLoad(), full.rows()));

    assertThat(page)
        .contains("Disk: ext4 with a journal, on a loop device.", "| etcd 3.")
        .containsPattern("one thread" + CELL + " \\| –" + CELL + " \\|\n")
        .containsPattern("puts a second" + CELL + CELL + " \\| – \\|\n");
  }

  private String publish(List<TableColumn> columns, TableSection section) throws Exception {
    Path page = temp.resolve("page.md");
    Files.writeString(page, "<!-- figures: test -->\n<!-- /figures: test -->\n");
    new TablePublisher(new BenchProgress(System.out, false), System.out)
        .write(List.of(new PublishedTable("test", columns, List.of(section))), page);
    return Files.readString(page);
  }
}
