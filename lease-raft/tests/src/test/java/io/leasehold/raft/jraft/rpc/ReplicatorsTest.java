package io.leasehold.raft.jraft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.BallotBox;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.ReplicatorGroupImpl;
import com.alipay.sofa.jraft.core.ReplicatorType;
import com.alipay.sofa.jraft.entity.NodeId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.ReplicatorGroupOptions;
import com.alipay.sofa.jraft.rpc.RaftClientService;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import com.google.common.reflect.Reflection;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReplicatorsTest {
  private static final PeerId PEER = new PeerId("127.0.0.1", 1);

  private final List<String> calls = new ArrayList<>();
  private boolean hasReplicator;
  private @Nullable Replicators replicators;

  @Test
  void forgottenFollowerIsListedAsDownAndThenConnectedUnderTheNodesLock() {
    replicators().restore(PEER);
    assertThat(calls).containsExactly("addReplicator while restoring", "checkReplicator locked");
    assertThat(replicators().isRestoring()).isFalse();
  }

  @Test
  void followersAreDisconnectedUntilTheNodeStarts() {
    Replicators early = Replicators.beforeStart();
    early.sendOneWay(PEER, AppendEntriesRequest.getDefaultInstance());
    early.sendHeartbeat(
        PEER,
        new RpcResponseClosureAdapter<>() {
          @Override
          public void run(Status status) {
            calls.add(status.getRaftError().name());
          }
        });
    assertThat(early.space(PEER)).isEqualTo(Replicators.Space.UNKNOWN);
    assertThat(early.disks(List.of(PEER))).isEmpty();
    assertThat(early.isSendingSnapshot()).isFalse();
    early.start(new ReplicatorGroupImpl(), (follower, request) -> calls.add("sent"));
    early.sendOneWay(PEER, AppendEntriesRequest.getDefaultInstance());
    assertThat(calls).containsExactly("EHOSTDOWN", "sent");
  }

  @Test
  void followerWithAReplicatorKeepsIt() {
    hasReplicator = true;
    replicators().restore(PEER);
    assertThat(calls).isEmpty();
  }

  @Test
  void memberThatNoLongerLeadsStartsNoReplicator() {
    List<String> connects = new ArrayList<>();
    AtomicReference<Replicators> restoring = new AtomicReference<>();
    ReplicatorGroupOptions options = new ReplicatorGroupOptions();
    options.setNode(new NodeImpl("test", new PeerId("127.0.0.1", 2)));
    options.setLogManager(new LogManagerImpl());
    options.setBallotBox(new BallotBox());
    options.setRaftOptions(new RaftOptions());
    options.setRaftRpcClientService(
        Reflection.newProxy(
            RaftClientService.class,
            (self, method, arguments) -> {
              if (method.getName().equals("checkConnection")) {
                return !restoring.get().isRestoring();
              }
              connects.add(method.getName());
              return false;
            }));
    ReplicatorGroupImpl group = new ReplicatorGroupImpl();
    assertThat(group.init(new NodeId("test", new PeerId("127.0.0.1", 2)), options)).isTrue();
    group.resetTerm(1);
    restoring.set(new Replicators(group, (follower, request) -> {}));
    restoring.get().restore(PEER);
    assertThat(connects).isEmpty();
  }

  private Replicators replicators() {
    if (replicators == null) {
      replicators =
          new Replicators(
              Reflection.newProxy(
                  ReplicatorGroup.class,
                  (self, method, arguments) -> answer(method.getName(), arguments)),
              (follower, request) -> {
                throw new AssertionError("nothing is to be sent");
              });
    }
    return replicators;
  }

  private @Nullable Object answer(String method, Object[] arguments) {
    assertThat(arguments[0]).isEqualTo(PEER);
    return switch (method) {
      case "contains" -> hasReplicator;
      case "addReplicator" -> {
        assertThat(arguments).containsExactly(PEER, ReplicatorType.Follower, false);
        calls.add("addReplicator" + (replicators().isRestoring() ? " while restoring" : ""));
        yield false;
      }
      case "checkReplicator" -> {
        calls.add("checkReplicator" + ((Boolean) arguments[1] ? " locked" : ""));
        yield null;
      }
      default -> throw new UnsupportedOperationException(method);
    };
  }
}
