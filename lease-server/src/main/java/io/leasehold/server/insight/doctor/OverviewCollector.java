package io.leasehold.server.insight.doctor;

import io.leasehold.api.v1.OverviewResponse;
import io.leasehold.core.state.MemberRecord;
import io.leasehold.raft.ClusterMembers;
import io.leasehold.raft.Leadership;
import io.leasehold.raft.ReplicatedLog;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.raft.proto.v1.FactsRequest;
import io.leasehold.raft.proto.v1.FactsResponse;
import io.leasehold.server.auth.AccessChecker;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.insight.peers.PeerFanOut;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Collects the status of all members into the cluster overview that the console shows. Any thread.
 */
public final class OverviewCollector {

  private final MemberDiagnostics own;
  private final PeerFanOut peers;
  private final AccessChecker access;

  public OverviewCollector(MemberDiagnostics own, PeerFanOut peers, AccessChecker access) {

    this.own = own;
    this.peers = peers;
    this.access = access;
  }

  /**
   * Describes the cluster to a caller.
   *
   * @param done called once, on any thread
   */
  public void describe(Caller caller, Consumer<OverviewResponse.Builder> done) {
    peers.<FactsResponse>ask(
        (stub, observer) -> stub.facts(FactsRequest.getDefaultInstance(), observer),
        answers -> done.accept(describe(caller, answers)));
  }

  private OverviewResponse.Builder describe(
      Caller caller, PeerFanOut.Answers<FactsResponse> answers) {
    ReplicatedLog log = own.replica().log();
    ReplicatedState state = own.replica().state();
    Leadership leadership = log.leadership();
    String leader = leadership.leader();
    OverviewResponse.Builder response =
        OverviewResponse.newBuilder()
            .setMember(peers.ownName())
            .setMillis(own.wallClock().millis())
            .setLeader(leader == null ? "" : leader)
            .setTerm(leadership.term())
            .setLeases(state.leases().size())
            .setChecksRights(access.isOn())
            .setUser(caller.user())
            .setIsAdministrator(access.isAdmin(caller));
    state.alarms().stream()
        .map(alarm -> alarm.alarm().name())
        .distinct()
        .forEach(response::addAlarms);
    Map<String, FactsResponse> facts = new TreeMap<>(answers.byMember());
    facts.put(peers.ownName(), own.now());
    long committed =
        facts.values().stream().mapToLong(FactsResponse::getCommittedIndex).max().orElse(0);
    Map<String, List<String>> clientUrls =
        state.members().stream()
            .collect(Collectors.toMap(MemberRecord::name, MemberRecord::clientUrls));
    Map<String, String> peerAddresses = new HashMap<>();
    List<ClusterMembers.Member> unstarted = new ArrayList<>();
    for (ClusterMembers.Member member : own.members().list()) {
      if (member.name().isEmpty()) {
        unstarted.add(member);
      } else {
        peerAddresses.put(member.name(), address(member));
      }
    }
    List<String> voters = log.voters();
    TreeSet<String> names = new TreeSet<>(facts.keySet());
    names.addAll(answers.silent());
    for (String name : names) {
      response.addMembers(
          member(facts.get(name), committed)
              .setName(name)
              .setIsLearner(!voters.contains(name))
              .setPeerAddress(peerAddresses.getOrDefault(name, ""))
              .addAllClientUrls(clientUrls.getOrDefault(name, List.of())));
    }
    for (ClusterMembers.Member member : unstarted) {
      response.addMembers(
          OverviewResponse.Member.newBuilder()
              .setId(member.id())
              .setPeerAddress(address(member))
              .setIsLearner(member.isLearner()));
    }
    return response;
  }

  /** Omits the scheme: the stored one does not indicate TLS. */
  static String address(ClusterMembers.Member member) {
    return member.peerUrl().replaceFirst("^https?://", "");
  }

  private static OverviewResponse.Member.Builder member(
      @Nullable FactsResponse facts, long committed) {
    OverviewResponse.Member.Builder member = OverviewResponse.Member.newBuilder();
    return facts == null
        ? member
        : member
            .setIsAnswering(true)
            .setVersion(facts.getVersion())
            .setLag(committed - facts.getAppliedIndex())
            .setSyncMicros(facts.getSyncMicros())
            .setStateBytes(facts.getStateBytes())
            .setQuotaBytes(facts.getQuotaBytes())
            .setDiskFreeBytes(facts.getDiskFreeBytes());
  }
}
