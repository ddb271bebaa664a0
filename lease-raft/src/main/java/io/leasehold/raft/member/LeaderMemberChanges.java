package io.leasehold.raft.member;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.command.RequestId;
import io.leasehold.core.log.ProposalResult;
import io.leasehold.core.member.MemberChange;
import io.leasehold.core.member.MemberRefusal;
import io.leasehold.core.member.Membership;
import io.leasehold.core.member.Membership.Role;
import io.leasehold.core.time.NanoClock;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.Leadership;
import io.leasehold.raft.Replica;
import io.leasehold.raft.proto.v1.MemberChangeReply;
import io.leasehold.raft.proto.v1.MemberChangeReply.Result;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the membership while this member leads, and rejects a change that would lose the quorum.
 * It records the change, and responds once Raft's configuration matches. Any thread; never blocks.
 */
public final class LeaderMemberChanges {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderMemberChanges.class);

  /** A change that takes longer gets a response that asks for a retry. */
  private static final long COMPLETE_NANOS = 5_000_000_000L;

  private static final long CHECK_MILLIS = 20;

  private final Replica replica;
  private final Roster roster;
  private final Predicate<Membership> isCaughtUp;
  private final NanoClock clock;
  private final ScheduledExecutorService timer;
  private final Executor workers;

  /**
   * @param isCaughtUp returns whether a learner has caught up with the leader
   * @param workers may wait for the engine's locks
   */
  public LeaderMemberChanges(
      Replica replica,
      Roster roster,
      Predicate<Membership> isCaughtUp,
      NanoClock clock,
      ScheduledExecutorService timer,
      Executor workers) {
    this.replica = replica;
    this.roster = roster;
    this.isCaughtUp = isCaughtUp;
    this.clock = clock;
    this.timer = timer;
    this.workers = workers;
  }

  /** Makes a change. The answer comes once, from any thread. */
  void change(
      MemberChange change,
      ClientIdentity client,
      boolean isForced,
      Consumer<MemberChangeReply> done) {
    Leadership leadership = replica.log().leadership();
    if (!leadership.isLeader()) {
      done.accept(reply(Result.TRY_AGAIN, "the leader is " + leadership.leader()));
      return;
    }
    replica
        .log()
        .leaderBarrier(
            leadership.term(),
            isLeading -> {
              if (isLeading) {
                decide(change, client, isForced, leadership.term(), done);
              } else {
                done.accept(reply(Result.TRY_AGAIN, "leadership is changing"));
              }
            });
  }

  private void decide(
      MemberChange change,
      ClientIdentity client,
      boolean isForced,
      long term,
      Consumer<MemberChangeReply> done) {
    try {
      workers.execute(
          () -> {
            MemberChangeReply objection = objection(change, isForced);
            if (objection == null) {
              propose(change, client, term, done);
            } else {
              done.accept(objection);
            }
          });
    } catch (RejectedExecutionException e) {
      done.accept(reply(Result.TRY_AGAIN, "the leader is stopping"));
    }
  }

  private @Nullable MemberChangeReply objection(MemberChange change, boolean isForced) {
    if (!roster.isRecorded()) {
      return reply(Result.TRY_AGAIN, "the members are still being registered");
    }
    if (change instanceof MemberChange.Promote promote) {
      Membership member = roster.withId(promote.id());
      if (member != null && member.isLearner() && !isCaughtUp.test(member)) {
        return reply(Result.NOT_LEVEL, "");
      }
    }
    if (isForced) {
      return null;
    }
    // After a recovery, the lost members are on record without a vote in Raft's configuration.
    List<String> voters = replica.log().voters();
    List<Membership> voting =
        roster.present().stream().filter(member -> voters.contains(member.name())).toList();
    String why = new QuorumCheck(voting, replica.log().answeringVoters()).objection(change);
    return why == null ? null : reply(Result.UNHEALTHY, why);
  }

  private void propose(
      MemberChange change, ClientIdentity client, long term, Consumer<MemberChangeReply> done) {
    replica
        .log()
        .propose(
            new LoggedCommand(RequestId.NONE, client, new Command.ChangeMembers(change)),
            term,
            result -> {
              if (!(result instanceof ProposalResult.Applied applied)) {
                done.accept(reply(Result.TRY_AGAIN, result.toString()));
              } else if (applied.outcome() instanceof Outcome.MemberChanged changed) {
                LOG.info("membership change: {}", described(change));
                MemberChangeReply.Builder reply =
                    MemberChangeReply.newBuilder()
                        .setMemberId(changed.memberId())
                        .setLogIndex(applied.index());
                awaitComplete(change, reply, clock.nanoTime() + COMPLETE_NANOS, done);
              } else {
                done.accept(refusal(applied.outcome()));
              }
            });
  }

  /** Responds once the member has reached its target role. */
  private void awaitComplete(
      MemberChange change,
      MemberChangeReply.Builder reply,
      long deadlineNanos,
      Consumer<MemberChangeReply> done) {
    if (isComplete(change)) {
      long index = Math.max(reply.getLogIndex(), replica.maintenance().status().appliedIndex());
      done.accept(reply.setResult(Result.DONE).setLogIndex(index).build());
    } else if (clock.nanoTime() - deadlineNanos > 0 || !replica.log().leadership().isLeader()) {
      done.accept(reply.setResult(Result.TRY_AGAIN).build());
    } else {
      try {
        var unused =
            timer.schedule(
                () -> awaitComplete(change, reply, deadlineNanos, done),
                CHECK_MILLIS,
                TimeUnit.MILLISECONDS);
      } catch (RejectedExecutionException e) {
        done.accept(reply.setResult(Result.TRY_AGAIN).build());
      }
    }
  }

  private boolean isComplete(MemberChange change) {
    return switch (change.type()) {
      case REMOVE -> roster.wasRemoved(((MemberChange.Remove) change).id());
      case PROMOTE -> {
        Membership member = roster.withId(((MemberChange.Promote) change).id());
        yield member != null && member.role() == Role.VOTER;
      }
      case BOOTSTRAP, ADD, UPDATE, JOINED, LEFT -> true;
    };
  }

  private static MemberChangeReply refusal(Outcome outcome) {
    if (outcome instanceof Outcome.KeysRefused refused) {
      return reply(Result.NO_RIGHT, refused.why().name());
    }
    if (!(outcome instanceof Outcome.MemberRefused refused)) {
      return reply(Result.REFUSED, outcome.toString());
    }
    MemberRefusal why = refused.why();
    return switch (why) {
      case NOT_FOUND -> reply(Result.NOT_FOUND, "");
      case URL_TAKEN -> reply(Result.URL_TAKEN, "");
      case NOT_A_LEARNER -> reply(Result.NOT_A_LEARNER, "");
      case LAST_VOTER -> reply(Result.UNHEALTHY, "the last voter cannot be removed");
      case BEING_REPLACED ->
          reply(
              Result.REFUSED,
              "that member is already being replaced. To cancel the replacement, find the new member with leasectl member list,"
                  + " and run leasectl member remove with its ID");
      case NOT_A_VOTER ->
          reply(
              Result.REFUSED,
              "only a voter can be replaced; remove a learner and add another instead");
      case ID_TAKEN -> reply(Result.REFUSED, "the new member's ID is already in use; try again");
      case NAME_TAKEN -> reply(Result.REFUSED, "another member already has this name");
    };
  }

  private static MemberChangeReply reply(Result result, String detail) {
    return MemberChangeReply.newBuilder().setResult(result).setDetail(detail).build();
  }

  private static String described(MemberChange change) {
    return switch (change.type()) {
      case ADD -> {
        MemberChange.Add add = (MemberChange.Add) change;
        yield String.format(
            "adding %s %x at %s%s",
            add.isLearner() ? "learner" : "member",
            add.id(),
            PeerAddress.shown(add.peerUrl()),
            add.replacedId() == 0 ? "" : String.format(" in place of member %x", add.replacedId()));
      }
      case UPDATE -> {
        MemberChange.Update update = (MemberChange.Update) change;
        yield String.format(
            "member %x is now at %s", update.id(), PeerAddress.shown(update.peerUrl()));
      }
      case PROMOTE -> String.format("promoting learner %x", ((MemberChange.Promote) change).id());
      case REMOVE -> String.format("removing member %x", ((MemberChange.Remove) change).id());
      case BOOTSTRAP, JOINED, LEFT -> change.toString();
    };
  }
}
