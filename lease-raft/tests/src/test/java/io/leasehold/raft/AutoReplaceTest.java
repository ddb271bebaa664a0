package io.leasehold.raft;

import static io.leasehold.core.Polling.await;
import static io.leasehold.raft.cluster.LocalCluster.resultOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.core.member.MemberChange;
import io.leasehold.raft.RaftMemberConfig.ClusterState;
import io.leasehold.raft.cluster.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests how members with auto-replace-member bootstrap a cluster, and return after losing data. */
@Timeout(90)
@Execution(ExecutionMode.CONCURRENT)
@Tag("cluster")
class AutoReplaceTest {
  private LocalCluster cluster;

  @BeforeEach
  void prepare(@TempDir Path root) {
    cluster = new LocalCluster(root, 3, 100_000);
    cluster.autoReplace();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void twoEmptyMembersBootstrapNothingUntilTheThirdIsEmptyToo() {
    found();
    cluster.stopAll();
    cluster.wipe("n1");
    cluster.wipe("n2");
    CompletableFuture<?> either = CompletableFuture.anyOf(begin("n1"), begin("n2"));
    assertWaits(either);

    cluster.start("n3");
    assertWaits(either);

    lose("n3");
    cluster.start("n3");
    resultOf(either);
    cluster.assertGrants(1);
  }

  @Test
  void anEmptyMemberReplacesItselfAndItsFormerDirectoryDoesNotReturn() {
    found();
    cluster.stop("n3");
    cluster.copy("n3", "former");
    cluster.wipe("n3");
    cluster.start("n3");
    assertVotesWithTheData("n1", "n2", "n3");
    String identity = cluster.recordOf("n3", "n1").identity();

    cluster.stop("n3");
    cluster.copy("former", "n3");
    assertThat(cluster.startUntilItStops("n3", ClusterState.NEW, false))
        .contains("may not vote again");
    assertThat(cluster.recordOf("n3", "n1").identity()).isEqualTo(identity);
    assertThat(cluster.dataDirectory("n3").resolve("joining")).doesNotExist();
  }

  @Test
  void aMemberThatStillRespondsOverOpenLinksIsReplacedOnlyOnceItIsGone() throws IOException {
    found();
    cluster.makeLeader("n1");
    cluster.prepareTwinAtSameAddress("twin", "n3");
    CompletableFuture<Void> twin = begin("twin");
    assertWaits(twin);
    assertThat(cluster.replica("n1").log().voters()).contains("n3");

    cluster.stop("n3");
    resultOf(twin);
    assertVotesWithTheData("n1", "n2", "n3");
  }

  @Test
  void anEmptyMemberFindsALeaderThatItsListLacks() {
    found();
    cluster.join("n4", false, null);
    cluster.awaitVoters("n1", "n2", "n3", "n4");
    cluster.makeLeader("n4");
    lose("n3");
    cluster.forget("n3", "n4");

    cluster.start("n3");

    assertVotesWithTheData("n1", "n2", "n3", "n4");
  }

  @Test
  void membersReplaceThemselvesInAClusterThatHasGrownButARemovedOneDoesNot() {
    found();
    cluster.join("n4", false, null);
    cluster.awaitVoters("n1", "n2", "n3", "n4");
    for (String name : List.of("n1", "n4")) {
      lose(name);
      cluster.start(name);
      assertVotesWithTheData("n1", "n2", "n3", "n4");
    }

    lose("n3");
    cluster.change(new MemberChange.Remove(cluster.memberId("n3")));
    cluster.forget("n3", "n4");
    assertThatThrownBy(() -> cluster.start("n3")).hasMessageContaining("was removed");
    cluster.awaitVoters("n1", "n2", "n4");
  }

  @Test
  void aReplacementThatLeadsBeforeItKnowsThatItVotesCompletes() throws IOException {
    found();
    cluster.makeLeader("n1");
    cluster.stop("n2");
    cluster.assertGrants(2);
    cluster.stop("n3");
    cluster.stop("n1");
    Path joining = Files.createFile(cluster.dataDirectory("n3").resolve("joining"));
    Files.createFile(joining.resolveSibling("recorded"));

    // Only n3 has the whole log.
    CompletableFuture<Void> other = begin("n2");
    cluster.start("n3");
    resultOf(other);
    assertThat(cluster.awaitLeader()).isEqualTo("n3");
    await("the replacement completes").until(() -> !Files.exists(joining));
  }

  private void found() {
    cluster.startAll();
    cluster.names().forEach(cluster::awaitMembersOnRecord);
    cluster.assertGrants(1);
    cluster.awaitSameState();
  }

  private void lose(String name) {
    cluster.stop(name);
    cluster.wipe(name);
  }

  private CompletableFuture<Void> begin(String name) {
    return cluster.startInBackground(name, ClusterState.NEW, false);
  }

  private static void assertWaits(CompletableFuture<?> start) {
    assertThatThrownBy(() -> start.get(2, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
  }

  private void assertVotesWithTheData(String... voters) {
    cluster.awaitVoters(voters);
    cluster.awaitSameState();
    assertThat(cluster.replica(voters[0]).state().leases().get(1)).isNotNull();
    assertThat(cluster.fatalLines()).isEmpty();
  }
}
