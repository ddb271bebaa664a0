package io.leasehold.cli.it;

import static io.leasehold.cli.it.Operator.output;
import static io.leasehold.cli.it.Operator.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.api.v1.ExamineRequest;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Directories;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Tests the way out of a cluster whose data directories were all set back, or have lost files. */
@Timeout(300)
@Tag("tools")
final class OldDirectoriesIT {
  private static final Duration SOON = Duration.ofSeconds(60);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path home;

  @Test
  void membersSayThatTheyDoNotVoteAndTheNewestLogIsRecovered() throws Exception {
    try (LoopbackCluster cluster = LoopbackCluster.start(home)) {
      for (MemberProcess member : cluster.members()) {
        output(member.endpoint(), "put", "copied", member.name());
        member.stop();
        Directories.copy(member.dataDirectory(), copyOf(member));
        cluster.startAgain(member);
      }
      MemberProcess oldest = cluster.member(0);
      MemberProcess newest = cluster.member(2);
      output(
          cluster.endpoints(),
          "move-leader",
          Long.toHexString(newest.status().getHeader().getMemberId()));
      for (int i = 0; i < 2; i++) {
        output(newest.endpoint(), "put", "copied", "too late");
        cluster.awaitEqualStates(SOON);
      }
      cluster.othersThan(newest).forEach(MemberProcess::kill);
      Conditions.await("it steps down", SOON, () -> newest.status().getLeader() == 0);
      cluster.othersThan(newest).forEach(this::setBack);
      // Takes two seconds, in which the members exchange their durable indexes.
      assertThat(advice(newest)).contains("no quorum", "n1 and n2 do not vote");
      setBack(newest);

      assertThat(advice(oldest))
          .contains("no quorum", "leasectl recover")
          .doesNotContain("election", "member replace");
      URI ready = URI.create("http://" + oldest.endpoint() + "/readyz");
      assertThat(
              HttpClient.newHttpClient()
                  .send(HttpRequest.newBuilder(ready).build(), HttpResponse.BodyHandlers.ofString())
                  .body())
          .contains("[-]vote failed", "old copy");
      oldest.stop();
      assertThat(refusal("recover", "--data-dir=" + oldest.dataDirectory()))
          .contains("n3 has a newer log");
      newest.stop();
      assertThat(output("", "recover", "--data-dir=" + newest.dataDirectory(), "--dry-run=false"))
          .contains("n2 does not vote", "n3 does not vote");
      newest.start();
      assertThat(output(newest.endpoint(), "--command-timeout=50s", "get", "copied"))
          .contains("n3");
    }
  }

  @Test
  void membersWithEmptiedLogsSayThatNoLeaderCanBeElectedAndOneIsRecovered() throws Exception {
    try (LoopbackCluster cluster = LoopbackCluster.start(home)) {
      output(cluster.endpoints(), "put", "key", "kept");
      cluster.awaitEqualStates(SOON);
      MemberProcess survivor = cluster.leader();
      MemberProcess other = cluster.othersThan(survivor).get(0);
      cluster.othersThan(survivor).forEach(MemberProcess::kill);
      survivor.stop();
      String data = "--data-dir=" + survivor.dataDirectory();

      Files.write(walOf(other), new byte[0]);
      other.start();
      Conditions.await(
          "it names the way back", SOON, () -> other.logText().contains("leasectl recover"));
      assertThat(advice(other)).contains("no candidate has that entry", "leasectl recover");
      assertThat(refusal("recover", data)).contains("no recovery is needed");

      Files.write(walOf(survivor), new byte[0]);
      assertThat(output("", "recover", data)).contains("no available member has that entry");

      Files.delete(walOf(survivor));
      assertThat(output("", "recover", data, "--dry-run=false")).contains("writes may be missing");
      other.kill();
      survivor.start();
      assertThat(output(survivor.endpoint(), "--command-timeout=50s", "get", "key"))
          .contains("kept");
    }
  }

  private static Path walOf(MemberProcess member) throws IOException {
    try (Stream<Path> files = Files.list(member.dataDirectory().resolve("raft/log"))) {
      return files.filter(file -> file.toString().endsWith(".log")).findFirst().orElseThrow();
    }
  }

  private Path copyOf(MemberProcess member) {
    return home.resolve("copy-of-" + member.name());
  }

  private void setBack(MemberProcess member) {
    member.kill();
    member.wipe();
    Directories.copy(copyOf(member), member.dataDirectory());
    member.start();
    Conditions.await(
        member.name() + " notices its short log",
        SOON,
        () ->
            Files.exists(member.dataDirectory().resolve("short-log"))
                && member.status().getLeader() == 0);
  }

  private static String advice(MemberProcess member) {
    return InsightGrpc.newBlockingStub(member.channel())
        .examine(ExamineRequest.getDefaultInstance())
        .getFindingsList()
        .toString();
  }
}
