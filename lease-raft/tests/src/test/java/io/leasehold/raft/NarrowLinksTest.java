package io.leasehold.raft;

import static io.leasehold.core.Polling.await;
import static io.leasehold.raft.cluster.LocalCluster.resultOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.Command;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.core.log.ProposalResult;
import io.leasehold.raft.cluster.LocalCluster;
import io.leasehold.raft.jraft.JraftReplica;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests large values on links between members that are slow, but work. They run one at a time,
 * since collecting one test's megabytes would pause the members of the others.
 */
@Timeout(180)
@Tag("cluster")
class NarrowLinksTest {
  private static final int VALUE_BYTES = 500_000;

  @TempDir Path root;

  @Test
  void entryThatTravelsForLongerThanAnyTimeoutIsCommittedInItsTerm() {
    try (LocalCluster cluster = LocalCluster.startedWithSmallQuota(root, 3)) {
      cluster.assertGrants(1);
      String leader = cluster.awaitLeader();
      cluster.followers().forEach(name -> cluster.link(name).narrow(300_000));

      ProposalResult result = resultOf(cluster.propose(leader, put("key", 3 * VALUE_BYTES)));

      assertThat(result).isInstanceOf(ProposalResult.Applied.class);
      cluster.awaitSameState();
    }
  }

  @Test
  void followerNeedsOneSnapshotAlthoughSeveralAreTakenWhileItCopies() {
    try (LocalCluster cluster = LocalCluster.startedWithSmallQuota(root, 3)) {
      String follower = startSlowCopy(cluster);

      write(cluster, 30);
      cluster.names().forEach(name -> cluster.link(name).narrow(0));

      cluster.awaitSameState();
      assertThat(cluster.replica(follower).maintenance().metric(EngineMetric.SNAPSHOTS_LOADED))
          .isOne();
    }
  }

  @Test
  void logIsCutWhenTheWritesOutrunTheCopy() {
    try (LocalCluster cluster = LocalCluster.startedWithSmallQuota(root, 3)) {
      startSlowCopy(cluster);
      JraftReplica leader = (JraftReplica) cluster.replica(cluster.awaitLeader());
      long copied = leader.maintenance().status().snapshotIndex();

      write(cluster, 170);

      await("the log is cut")
          .until(() -> leader.progress().node().log().getFirstLogIndex() > copied + 1);
      cluster.names().forEach(name -> cluster.link(name).narrow(0));
      cluster.awaitSameState();
      assertThat(cluster.fatalLines()).isEmpty();
    }
  }

  /** Returns a follower that has begun to copy a snapshot, for which it would need a minute. */
  private static String startSlowCopy(LocalCluster cluster) {
    String follower = cluster.follower();
    cluster.awaitMembersOnRecord(follower);
    cluster.stop(follower);
    write(cluster, 40);
    String name = cluster.awaitLeader();
    JraftReplica leader = (JraftReplica) cluster.replica(name);
    await("the log is cut").until(() -> leader.progress().node().log().getFirstLogIndex() > 20);
    cluster.link(name).narrow(300_000);
    cluster.start(follower);
    await("the copy begins").until(leader.replicators()::isSendingSnapshot);
    return follower;
  }

  private static void write(LocalCluster cluster, int values) {
    for (int i = 0; i < values; i++) {
      assertThat(cluster.apply(put("key" + i, VALUE_BYTES))).isInstanceOf(Outcome.Transacted.class);
    }
  }

  private static Command put(String key, int bytes) {
    ByteArray value = ByteArray.utf8("x".repeat(bytes));
    return new Command.Transact(
        Transaction.of(new TxnOp.Put(ByteArray.utf8(key), value, 0, false, false, false)));
  }
}
