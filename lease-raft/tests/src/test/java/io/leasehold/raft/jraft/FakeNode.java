package io.leasehold.raft.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.PeerId;
import com.google.common.reflect.Reflection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** Fakes a Raft node: records requested operations and lets the test complete them. */
public final class FakeNode {
  /** What was asked for, with the member that it is about, if it is about one. */
  public final List<String> asked = new ArrayList<>();

  /** To be run when what was asked for is done, in order. */
  public final ArrayDeque<Closure> done = new ArrayDeque<>();

  /** Whether it says that it leads. */
  public boolean isLeader = true;

  /** The peers that it reports as alive. */
  public List<PeerId> alive = List.of();

  /** Its configuration. */
  public List<PeerId> peers = List.of();

  List<PeerId> learners = List.of();

  public Node node() {
    return Reflection.newProxy(
        Node.class,
        (proxy, method, arguments) -> {
          switch (method.getName()) {
            case "isLeader" -> {
              return isLeader;
            }
            case "listAlivePeers" -> {
              if (!isLeader) {
                throw new IllegalStateException("Not leader");
              }
              return alive;
            }
            case "transferLeadershipTo" -> {
              asked.add(method.getName() + " " + (PeerId) arguments[0]);
              return Status.OK();
            }
            case "listPeers", "listLearners" -> {
              if (!isLeader) {
                throw new IllegalStateException("Not leader");
              }
              return method.getName().equals("listPeers") ? peers : learners;
            }
            case "changePeers" -> asked.add(String.valueOf(arguments[0]));
            case "snapshot" -> asked.add(method.getName());
            default -> throw new UnsupportedOperationException(method.getName());
          }
          done.add((Closure) arguments[arguments.length - 1]);
          return null;
        });
  }
}
