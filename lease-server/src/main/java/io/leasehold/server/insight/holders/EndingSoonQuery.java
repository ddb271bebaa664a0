package io.leasehold.server.insight.holders;

import io.leasehold.api.v1.EndingSoonRequest;
import io.leasehold.api.v1.EndingSoonResponse;
import io.leasehold.api.v1.EndingSoonResponse.EndingLease;
import io.leasehold.api.v1.HolderStatus;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.raft.proto.v1.MemberEndingSoonRequest;
import io.leasehold.raft.proto.v1.MemberEndingSoonResponse;
import io.leasehold.raft.time.WallClock;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.keys.KeyMessages;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Answers the RPC EndingSoon: lists the leases that expire next or are at risk, with their holders
 * and what they hold. Any thread.
 */
final class EndingSoonQuery {
  private static final int LEASES = 100;
  private static final int LEASES_MAX = 100_000;

  /** Maximum leases for which keys are read or renewals are queried. */
  private static final int DETAILED_MAX = 1000;

  private static final int NAMES_MAX = 3;

  /** Maximum keys of one lease that are read to find its names. */
  private static final int KEYS_MAX = 100;

  private final ReplicatedState state;
  private final LeaseTable leases;
  private final CurrentKeys present;
  private final AtRiskLeases leader;
  private final LastRenewalQuery renewals;
  private final KeyScanLimiter scans;
  private final WallClock clock;

  EndingSoonQuery(
      ReplicatedState state,
      AtRiskLeases leader,
      LastRenewalQuery renewals,
      KeyScanLimiter scans,
      WallClock clock) {
    this.state = state;
    this.leases = state.leases();
    this.present = new CurrentKeys(leases);
    this.leader = leader;
    this.renewals = renewals;
    this.scans = scans;
    this.clock = clock;
  }

  /**
   * Answers a request. Visits all leases.
   *
   * @param executor runs the visit of the leader's leases
   */
  void answer(
      Visibility visibility,
      EndingSoonRequest request,
      Executor executor,
      Consumer<EndingSoonResponse.Builder> done,
      Consumer<EtcdError> failed) {
    int most = request.getAtRisk() || request.getWithNames() ? DETAILED_MAX : LEASES_MAX;
    int limit =
        request.getLimit() == 0
            ? LEASES
            : (int) Math.min(Integer.toUnsignedLong(request.getLimit()), most);
    MemberEndingSoonRequest.Builder question =
        MemberEndingSoonRequest.newBuilder()
            .setLimit(limit)
            .setAtRisk(request.getAtRisk())
            .setOwner(visibility.onlyOwner());
    Runnable noLeader = () -> failed.accept(EtcdError.NO_LEADER);
    BiConsumer<MemberEndingSoonResponse, ClusterLastRenewals> respond =
        (found, seen) ->
            scans.read(
                view -> new Listing(view, visibility, request, seen).response(found), done, failed);
    if (!request.getAtRisk()) {
      leader.ask(
          question.build(), found -> respond.accept(found, ClusterLastRenewals.NONE), noLeader);
      return;
    }
    Consumer<MemberEndingSoonResponse> withRenewals =
        found -> renewals.ask(found.getLeaseIdsList(), seen -> respond.accept(found, seen));
    renewals.disconnected(
        limit,
        also ->
            executor.execute(
                () ->
                    leader.ask(question.addAllAlsoLeaseIds(also).build(), withRenewals, noLeader)));
  }

  /** Builds one response. */
  private final class Listing {
    private final KeyReadTransaction view;
    private final Visibility visibility;
    private final EndingSoonRequest request;
    private final ClusterLastRenewals seen;

    /** One message for all leases of a client. */
    private final Map<io.leasehold.core.lease.Holder, io.leasehold.api.v1.Holder> holders =
        new HashMap<>();

    /** The waiters' keys of each name that was read. */
    private final Map<GroupId, Set<ByteArray>> waiters = new HashMap<>();

    Listing(
        KeyReadTransaction view,
        Visibility visibility,
        EndingSoonRequest request,
        ClusterLastRenewals seen) {
      this.view = view;
      this.visibility = visibility;
      this.request = request;
      this.seen = seen;
    }

    EndingSoonResponse.Builder response(MemberEndingSoonResponse found) {
      EndingSoonResponse.Builder response =
          EndingSoonResponse.newBuilder()
              .setTotal(found.getTotal())
              .setMore(found.getMore())
              .setIsFiltered(!visibility.seesAllLeases());
      for (int i = 0; i < found.getLeaseIdsCount(); i++) {
        Lease lease = leases.get(found.getLeaseIds(i));
        if (lease != null) {
          add(lease, found.getRemainingMillis(i), response);
        }
      }
      return response;
    }

    private void add(Lease lease, long remainingMillis, EndingSoonResponse.Builder response) {
      LeasedKey leased = new LeasedKey(lease.id(), lease.holder(), LeasedKey.NO_KEY);
      if (!visibility.isVisible(leased)) {
        return;
      }
      EndingLease.Builder message =
          EndingLease.newBuilder()
              .setLeaseId(lease.id())
              .setHolder(holders.computeIfAbsent(lease.holder(), HolderMessages::holder))
              .setDisplayName(leased.name())
              .setTtlMillis(lease.ttlMillis())
              .setRemainingMillis(remainingMillis)
              .setMissedHandOver(lease.areRenewalsStopped());
      if (request.getAtRisk()) {
        message.setStatus(
            seen.status(lease.id(), lease.ttlMillis(), remainingMillis, clock.millis()));
        if (message.getStatus() != HolderStatus.DISCONNECTED
            && !ExpiringLeaseFinder.isAtRisk(remainingMillis, lease.ttlMillis())) {
          return;
        }
        ClusterLastRenewals.Contact contact = seen.latest().get(lease.id());
        if (contact != null) {
          message.setLastRenewal(HolderMessages.renewal(contact));
        }
      }
      if (request.getWithNames()) {
        addNames(lease, message);
      }
      response.addLeases(message);
    }

    private void addNames(Lease lease, EndingLease.Builder message) {
      List<LeasedKey> keys = present.ofLease(view, lease, KEYS_MAX + 1);
      Map<GroupId, LeasedKey> names = new LinkedHashMap<>();
      keys.stream()
          .filter(leased -> !leased.key().key().isEmpty() && visibility.isVisible(leased))
          .map(leased -> present.recorded(view, lease.id(), leased.key()))
          .forEach(leased -> names.putIfAbsent(leased.role().group(), leased));
      message.setMoreNames(names.size() > NAMES_MAX || keys.size() > KEYS_MAX);
      names.entrySet().stream()
          .limit(NAMES_MAX)
          .forEach(
              name ->
                  message
                      .addNamesBuilder()
                      .setName(KeyMessages.field(name.getKey().name()))
                      .setKind(name.getValue().role().kind())
                      .setIsWaiting(
                          waiters
                              .computeIfAbsent(name.getKey(), this::waitersOf)
                              .contains(name.getValue().key().key())));
    }

    private Set<ByteArray> waitersOf(GroupId id) {
      if (id.isService()) {
        return Set.of();
      }
      return present.queueOf(view, id.name(), state).stream()
          .filter(LeasedKey::isWaiting)
          .map(leased -> leased.key().key())
          .collect(Collectors.toSet());
    }
  }
}
