package io.leasehold.raft.member;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.log.ProposalResult;
import io.leasehold.core.member.MemberRefusal;
import io.leasehold.core.member.Membership;
import io.leasehold.core.member.Membership.Role;
import io.leasehold.core.state.MemberRecord;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.Leadership;
import io.leasehold.raft.ReplicatedLog;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.raft.directory.ClusterIdentity;
import io.leasehold.raft.proto.v1.HelloReply;
import io.leasehold.raft.proto.v1.HelloRequest;
import io.leasehold.raft.proto.v1.KnownMember;
import io.leasehold.raft.proto.v1.MembershipGrpc;
import io.leasehold.raft.proto.v1.RegisterReply;
import io.leasehold.raft.proto.v1.RegisterReply.Result;
import io.leasehold.raft.proto.v1.RegisterRequest;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the peer calls with which a starting member learns the membership and, on the leader,
 * registers. Callers may be unregistered, so it does not require a known identity. Any thread;
 * never blocks.
 */
public final class MembershipService extends MembershipGrpc.MembershipImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipService.class);

  /**
   * Marks a removal in {@code RegisterReply.detail}. Other releases send and expect these exact
   * words.
   */
  private static final String REMOVED = " was removed from the cluster for good";

  /** Shorter than the deadline of a registration, which a silent former address must not fail. */
  private static final long COPY_MILLIS = 600;

  private static final long REPLACED_MILLIS = 2000;

  private final Roster roster;
  private final ClusterIdentity cluster;
  private final ReplicatedLog log;
  private final ReplicatedState state;
  private final VoterChanges voterChanges;
  private final Self self;
  private final PeerAddressBook addresses;
  private final InboundLinks links;
  private final TwinFinder twins;

  /** Describes this member to callers. No method blocks. */
  public interface Self {
    /** Returns whether it has never taken part in the cluster; null while that is not known. */
    @Nullable Boolean isFresh();

    /** Returns whether a leader has confirmed the registration of this process. */
    boolean isConfirmed();

    /** Returns the identity of its data directory. */
    String identity();

    long appliedIndex();
  }

  /**
   * Creates the service of one member.
   *
   * @param roster lists the cluster's members
   */
  public MembershipService(
      Roster roster,
      ReplicatedLog log,
      ReplicatedState state,
      VoterChanges voterChanges,
      Self self,
      PeerAddressBook addresses,
      InboundLinks links,
      TwinFinder twins) {
    this.roster = roster;
    this.cluster = roster.own().cluster();
    this.log = log;
    this.state = state;
    this.voterChanges = voterChanges;
    this.self = self;
    this.addresses = addresses;
    this.links = links;
    this.twins = twins;
  }

  @Override
  public void hello(HelloRequest request, StreamObserver<HelloReply> answers) {
    Boolean isFresh = self.isFresh();
    if (isFresh == null) {
      answers.onError(
          Status.UNAVAILABLE.withDescription("the log is being opened").asRuntimeException());
      return;
    }
    HelloReply.Builder reply =
        HelloReply.newBuilder()
            .setClusterId(cluster.id())
            .setName(roster.own().name())
            .setFresh(isFresh)
            .setIdentity(self.identity())
            .setProcess(twins.process())
            .setConfirmed(self.isConfirmed())
            .setHistory(state.incarnation().id());
    if (!isFresh) {
      reply.setCluster(cluster.toMessage());
    }
    answers.onNext(reply.build());
    answers.onCompleted();
  }

  @Override
  public void register(RegisterRequest request, StreamObserver<RegisterReply> answers) {
    if (!mayTakePart(request, answers)) {
      return;
    }
    String name = request.getName();
    String why = links.objectionToCopy(name, request.getIdentity(), request.getPeerUrl());
    // Only the leader's record is certainly the latest.
    MemberRecord known = log.leadership().isLeader() ? record(name) : null;
    String recordedUrl =
        known != null && known.identity().equals(request.getIdentity()) ? known.peerUrl() : null;
    String url = why == null ? recordedUrl : links.connectedUrl(request.getIdentity());
    var unused =
        twins
            .find(url, name, request.getIdentity(), request.getProcess(), COPY_MILLIS)
            .thenAccept(
                twin -> {
                  if (twin != null && (twin.isConfirmed() || twin.url().equals(recordedUrl))) {
                    answer(answers, Result.RUNS_ELSEWHERE, TwinFinder.copyOf(name, twin));
                  } else if (why != null) {
                    // Recording the copy's address would direct other members to the copy.
                    answer(answers, Result.TRY_AGAIN, why);
                  } else {
                    noteAddressForElection(request);
                    whenCertainlyLeading(answers, term -> register(request, term, answers));
                  }
                });
  }

  /** A moved member sends no Raft message to voters that were added while it was away. */
  private void noteAddressForElection(RegisterRequest request) {
    MemberRecord known = log.leadership().leader() == null ? record(request.getName()) : null;
    if (known != null && known.identity().equals(request.getIdentity())) {
      addresses.reported(request.getName(), request.getPeerUrl());
    }
  }

  @Override
  public void replace(RegisterRequest request, StreamObserver<RegisterReply> answers) {
    if (!mayTakePart(request, answers)) {
      return;
    }
    String name = request.getName();
    // Not only the leader checks: it may be the member in question, which the caller does not ask.
    MemberRecord known = record(name);
    if (known == null || known.identity().equals(request.getIdentity())) {
      whenCertainlyLeading(answers, term -> replace(request, term, answers));
      return;
    }
    String url = Objects.requireNonNullElse(links.connectedUrl(known.identity()), known.peerUrl());
    var unused =
        twins
            .find(url, name, known.identity(), request.getProcess(), REPLACED_MILLIS)
            .thenAccept(
                twin -> {
                  if (twin == null) {
                    whenCertainlyLeading(answers, term -> replace(request, term, answers));
                  } else {
                    answer(answers, Result.REFUSED, alive(name, twin.url()));
                  }
                });
  }

  private static String alive(String name, String url) {
    return String.format(
        "--replace-member: member %s is still running at %s; check --name, or stop that process first",
        name, PeerAddress.shown(url));
  }

  private boolean mayTakePart(RegisterRequest request, StreamObserver<RegisterReply> answers) {
    return isOfThisCluster(request, answers) && understandsVersion(request, answers);
  }

  private boolean understandsVersion(
      RegisterRequest request, StreamObserver<RegisterReply> answers) {
    String outdated =
        ClusterVersion.objection(request.getName(), request.getVersion(), state.clusterVersion());
    if (outdated != null) {
      answer(answers, Result.REFUSED, outdated);
    }
    return outdated == null;
  }

  private boolean isOfThisCluster(RegisterRequest request, StreamObserver<RegisterReply> answers) {
    if (request.getClusterId() != cluster.id()) {
      String detail =
          ClusterIdentity.mismatch(
              request.getName(),
              String.format("%016x", request.getClusterId()),
              String.format("%016x", cluster.id()));
      answer(answers, introduction(request, detail));
      return false;
    }
    String name = request.getName();
    long memberId = roster.idOf(name, request.getMemberId());
    if (memberId == 0 || request.getIdentity().isEmpty()) {
      answer(
          answers, Result.REFUSED, "no member of this cluster is named " + name + "; check --name");
      return false;
    }
    if (roster.wasRemoved(memberId)) {
      // It may have been added again under an initial member's name.
      answer(answers, introduction(request, removed(name)));
      return false;
    }
    return true;
  }

  /** Returns the one-line fatal error for a removed member. */
  public static String removed(String name) {
    return "member "
        + name
        + REMOVED
        + "; to bring it back, add it as a new member with an empty data directory";
  }

  /** Returns whether a refusal reports that the caller was removed from the cluster. */
  public static boolean isRemoval(RegisterReply refusal) {
    return refusal.getDetail().contains(REMOVED);
  }

  /** Rejects a caller, reporting this cluster's identity and whether the caller is a member. */
  private RegisterReply introduction(RegisterRequest request, String detail) {
    RegisterReply.Builder refusal = RegisterReply.newBuilder().setDetail(detail);
    if (!Boolean.FALSE.equals(self.isFresh())) {
      // This member may be the one whose settings are wrong, or may be about to adopt an identity.
      return refusal.setResult(Result.TRY_AGAIN).build();
    }
    refusal
        .setResult(Result.REFUSED)
        .setCluster(cluster.toMessage())
        .addAllPredecessors(state.incarnation().predecessors())
        .setLacksLeader(log.leadership().leader() == null);
    Membership caller = memberOf(request);
    if (caller != null) {
      boolean isInitialMember = caller.id() == roster.idOf(request.getName(), 0);
      refusal.setIsMember(true).setMemberId(isInitialMember ? 0 : caller.id());
    }
    for (Membership member : roster.present()) {
      refusal.addMembers(
          KnownMember.newBuilder()
              .setId(member.id())
              .setName(member.name())
              .setRaftAddress(member.raftAddress())
              .setPeerUrl(member.peerUrl()));
    }
    return refusal.build();
  }

  /**
   * Returns the starting member's record: the one with its name, or an unnamed one at its peer URL.
   */
  private @Nullable Membership memberOf(RegisterRequest request) {
    Membership named = roster.named(request.getName());
    if (named != null) {
      return named;
    }
    for (Membership member : roster.present()) {
      if (member.name().isEmpty() && member.peerUrl().equals(request.getPeerUrl())) {
        return member;
      }
    }
    return null;
  }

  private void whenCertainlyLeading(StreamObserver<RegisterReply> answers, Consumer<Long> then) {
    Leadership leadership = log.leadership();
    if (!leadership.isLeader()) {
      // The caller may know only the former address of the leader, or of the voters that would
      // elect it.
      answer(
          answers,
          RegisterReply.newBuilder()
              .setResult(Result.TRY_AGAIN)
              .setDetail("the leader is " + leadership.leader())
              .setLeader(Objects.requireNonNullElse(leadership.leader(), ""))
              .putAllPeerUrls(addresses.peerUrls())
              .build());
      return;
    }
    log.leaderBarrier(
        leadership.term(),
        leads -> {
          if (leads) {
            then.accept(leadership.term());
          } else {
            answer(answers, Result.TRY_AGAIN, "leadership is changing");
          }
        });
  }

  private void register(RegisterRequest request, long term, StreamObserver<RegisterReply> answers) {
    MemberRecord wanted =
        new MemberRecord(
            request.getName(),
            request.getIdentity(),
            request.getClientUrlsList(),
            request.getPeerUrl());
    MemberRecord known = record(request.getName());
    if (wanted.equals(known)) {
      answer(answers, Result.DONE, "on record");
      return;
    }
    if (known == null && hasLostVote(request.getName())) {
      // Admitted as initial members, two members that a recovery left out would elect each other.
      answer(answers, conflict(request.getName()));
      return;
    }
    log.propose(
        registration(request, false),
        term,
        result -> {
          if (!(result instanceof ProposalResult.Applied applied)) {
            answer(answers, Result.TRY_AGAIN, result.toString());
          } else if (applied.outcome() instanceof Outcome.MemberConflict) {
            answer(answers, conflict(request.getName()));
          } else if (applied.outcome() instanceof Outcome.MemberRefused refused) {
            answer(answers, Result.REFUSED, refusal(request.getName(), refused.why()));
          } else {
            LOG.info(
                "registered member {}: client URLs {}, peer address {}",
                wanted.name(),
                String.join(",", wanted.clientUrls()),
                PeerAddress.shown(request.getPeerUrl()));
            answer(answers, Result.DONE, "on record");
          }
        });
  }

  private boolean hasLostVote(String name) {
    Membership member = roster.named(name);
    return member != null && member.role() == Role.VOTER && !log.voters().contains(name);
  }

  /**
   * Returns the command that registers a member. It includes the member's ID until the member has a
   * name.
   */
  private Command registration(RegisterRequest request, boolean replace) {
    Membership member = roster.withId(request.getMemberId());
    boolean isUnnamed = member != null && member.name().isEmpty();
    return new Command.RegisterMember(
        request.getName(),
        request.getIdentity(),
        request.getClientUrlsList(),
        request.getPeerUrl(),
        replace,
        isUnnamed ? request.getMemberId() : 0);
  }

  private static String refusal(String name, MemberRefusal why) {
    return why == MemberRefusal.NAME_TAKEN
        ? "another member of this cluster is named " + name + "; start this one with another --name"
        : removed(name);
  }

  /**
   * Runs the next replacement step: the previous identity loses its vote, the new identity is
   * recorded, then the member catches up and votes. Each call determines the current step, so
   * retries are safe, even with a new leader.
   */
  private void replace(RegisterRequest request, long term, StreamObserver<RegisterReply> answers) {
    if (voterChanges.isChanging()) {
      answer(answers, Result.TRY_AGAIN, "the voters are changing");
      return;
    }
    String name = request.getName();
    MemberRecord known = record(name);
    boolean onRecord = known != null && known.identity().equals(request.getIdentity());
    boolean votes = log.voters().contains(name);
    Membership member = roster.named(name);
    boolean isLearner = member != null && member.isLearner();
    if (member != null && member.role() == Role.LEAVING) {
      answer(answers, Result.TRY_AGAIN, "member " + name + " is being removed");
    } else if (onRecord && (votes || (isLearner && request.getRunning()))) {
      answer(answers, Result.DONE, "member " + name + (votes ? " votes" : " receives the log"));
    } else if (onRecord && !request.getRunning()) {
      answer(
          answers,
          RegisterReply.newBuilder()
              .setResult(Result.ON_RECORD)
              .setDetail("member " + name + " may start")
              .setRecordTerm(term)
              .setRecordIndex(self.appliedIndex())
              .build());
    } else if (onRecord) {
      LOG.info("adding member {} to the voters", name);
      voterChanges.addVoter(name, why -> changed(answers, "adding " + name, why));
    } else if (log.answeringVoters().contains(name)) {
      // Its URL may lead to the caller by now, while its open links still work.
      answer(answers, Result.TRY_AGAIN, "the previous instance of " + name + " still responds");
    } else if (votes) {
      LOG.warn(
          "removing the previous instance of member {} from the voters: it is being replaced",
          name);
      voterChanges.removeVoter(name, why -> changed(answers, "removing " + name, why));
    } else {
      // Here DONE means more than recorded, so make the caller retry.
      log.propose(
          registration(request, true),
          term,
          result -> answer(answers, Result.TRY_AGAIN, "registration: " + result));
    }
  }

  private static void changed(
      StreamObserver<RegisterReply> answers, String what, @Nullable String why) {
    if (why != null) {
      LOG.info("{} failed: {}", what, why);
    }
    answer(answers, Result.TRY_AGAIN, what + (why == null ? ": done" : ": " + why));
  }

  private @Nullable MemberRecord record(String name) {
    return MemberRecord.named(state.members(), name);
  }

  /** Returns the refusal of a member that lost its data. */
  private RegisterReply conflict(String name) {
    return RegisterReply.newBuilder()
        .setResult(Result.CONFLICT)
        .setFencesReplaced(true)
        .setDetail(
            "the data directory of member "
                + name
                + " is new, but the cluster knows "
                + name
                + " with another one: it may not vote again without its data; if that is lost for good, start the member once with --replace-member"
                + " (in a local ./leasehold cluster: ./leasehold restart N --replace)")
        .build();
  }

  private static void answer(StreamObserver<RegisterReply> answers, Result result, String detail) {
    answer(answers, RegisterReply.newBuilder().setResult(result).setDetail(detail).build());
  }

  private static void answer(StreamObserver<RegisterReply> answers, RegisterReply reply) {
    synchronized (answers) {
      answers.onNext(reply);
      answers.onCompleted();
    }
  }
}
