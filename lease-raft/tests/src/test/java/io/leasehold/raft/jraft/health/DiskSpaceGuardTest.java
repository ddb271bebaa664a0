package io.leasehold.raft.jraft.health;

import static io.leasehold.raft.jraft.rpc.Replicators.Space.ENOUGH;
import static io.leasehold.raft.jraft.rpc.Replicators.Space.LACKING;
import static io.leasehold.raft.jraft.rpc.Replicators.Space.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.common.reflect.Reflection;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LeaseIds;
import io.leasehold.core.command.RevokeCause;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.jraft.rpc.Replicators;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the disk space guard on the leader of three members, whose own disk has free space. */
class DiskSpaceGuardTest {
  private static final Command GRANT = new Command.Grant(1, 60_000);

  @TempDir Path root;
  private boolean leads = true;

  @Test
  void oneFullMemberOfThreeDoesNotBlockWrites() throws Exception {
    assertThat(guard(LACKING, ENOUGH).refuses(GRANT)).isFalse();
  }

  @Test
  void commandsThatUseSpaceAreRejectedWhileAMajorityLacksIt() throws Exception {
    assertThat(guard(LACKING, LACKING).refuses(GRANT)).isTrue();
  }

  @Test
  void memberThatIsDownDoesNotCountAsHavingSpace() throws Exception {
    assertThat(guard(LACKING, UNKNOWN).refuses(GRANT)).isTrue();
  }

  @Test
  void membersThatAreDownAreNotTakenForFull() throws Exception {
    assertThat(guard(UNKNOWN, UNKNOWN).refuses(GRANT)).isFalse();
  }

  @Test
  void followerRefusesNothing() throws Exception {
    leads = false;
    assertThat(guard(LACKING, LACKING).refuses(GRANT)).isFalse();
  }

  @Test
  void commandsThatFreeSpaceAreAlwaysAccepted() throws Exception {
    DiskSpaceGuard guard = guard(LACKING, LACKING);
    assertThat(guard.refuses(new Command.Revoke(LeaseIds.of(1), RevokeCause.REQUESTED, 0)))
        .isFalse();
    assertThat(guard.refuses(new Command.Compact(1))).isFalse();
    ByteArray key = ByteArray.utf8("key");
    TxnOp delete = new TxnOp.DeleteRange(KeyBounds.single(key), false);
    assertThat(guard.refuses(new Command.Transact(Transaction.of(delete)))).isFalse();
    TxnOp put = new TxnOp.Put(key, key, 0, false, false, false);
    assertThat(guard.refuses(new Command.Transact(Transaction.of(put)))).isTrue();
  }

  private DiskSpaceGuard guard(Replicators.Space first, Replicators.Space second) throws Exception {
    PeerId one = new PeerId("127.0.0.1", 1);
    PeerId two = new PeerId("127.0.0.1", 2);
    try (DataDirectory directory = DataDirectory.open(root, "n1", 5, () -> 7)) {
      Replicators replicators =
          new Replicators(
              Reflection.newProxy(
                  ReplicatorGroup.class,
                  (self, method, arguments) -> {
                    throw new UnsupportedOperationException(method.getName());
                  }),
              new Replicators.Links() {
                @Override
                public void sendOneWay(Endpoint follower, AppendEntriesRequest request) {
                  throw new AssertionError("nothing is to be sent");
                }

                @Override
                public Replicators.Space space(Endpoint follower) {
                  return follower.equals(one.getEndpoint()) ? first : second;
                }
              });
      DiskSpaceGuard guard =
          new DiskSpaceGuard(
              directory.space(), replicators, () -> List.of(one, two), () -> leads, Runnable::run);
      guard.check();
      return guard;
    }
  }
}
