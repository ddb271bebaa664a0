package io.leasehold.jepsen.cluster;

import io.leasehold.api.etcdserverpb.Member;
import io.leasehold.harness.HarnessException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sends membership changes to any running member except the affected one. Add peer URLs before the
 * first request; thread-safe afterwards.
 */
final class MembershipControl {
  private final FaultCluster cluster;
  private final ControlChannels channels;
  private final Map<String, String> peerUrls = new LinkedHashMap<>();

  MembershipControl(FaultCluster cluster, ControlChannels channels) {
    this.cluster = cluster;
    this.channels = channels;
  }

  void know(String member, String peerUrl) {
    peerUrls.put(member, peerUrl);
  }

  private String peerUrl(String member) {
    return ManagedCluster.of(peerUrls, member);
  }

  private ControlChannel other(String than) {
    for (String member : peerUrls.keySet()) {
      if (!member.equals(than) && cluster.isRunning(member) && !cluster.isPaused(member)) {
        return channels.of(member);
      }
    }
    throw new HarnessException("no member but " + than + " can be asked");
  }

  private @Nullable Member find(String member) {
    for (Member known : other(member).members()) {
      if (known.getPeerURLsList().contains(peerUrl(member))) {
        return known;
      }
    }
    return null;
  }

  boolean belongs(String member) {
    return find(member) != null;
  }

  boolean votes(String member) {
    Member known = find(member);
    return known != null && !known.getName().isEmpty() && !known.getIsLearner();
  }

  void add(String member) {
    if (!belongs(member)) {
      other(member).addMember(peerUrl(member));
    }
  }

  void remove(String member) {
    Member known = find(member);
    if (known != null) {
      other(member).removeMember(known.getID());
    }
  }

  boolean replace(String former, String successor) {
    Member known = find(former);
    return known == null
        ? votes(successor)
        : other(former).replaceMember(known.getID(), peerUrl(successor));
  }
}
