package io.leasehold.raft.member;

import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.member.MemberChange;
import io.leasehold.core.member.Membership;
import io.leasehold.core.state.MemberRecord;
import io.leasehold.core.time.NanoClock;
import io.leasehold.core.time.RandomSource;
import io.leasehold.raft.ClusterMembers;
import io.leasehold.raft.Leadership;
import io.leasehold.raft.ReplicatedLog;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.raft.codec.MemberCodec;
import io.leasehold.raft.directory.ClusterIdentity;
import io.leasehold.raft.proto.v1.ClientRecord;
import io.leasehold.raft.proto.v1.MemberChangeReply;
import io.leasehold.raft.proto.v1.MemberChangeRequest;
import io.leasehold.raft.proto.v1.MemberChangesGrpc;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Lists the members, and routes clients' membership changes to the leader. It retries, across
 * leader changes, until the change completes or times out.
 */
public final class RoutedMemberChanges implements ClusterMembers {
  /** etcd's limit for requests, which its clients know. */
  private static final long DEADLINE_NANOS = 7_000_000_000L;

  private static final long PAUSE_MILLIS = 100;

  private final ReplicatedLog log;
  private final ReplicatedState state;
  private final Roster roster;
  private final LeaderMemberChanges local;
  private final Function<String, Channel> channels;
  private final NanoClock clock;
  private final RandomSource random;
  private final ScheduledExecutorService timer;

  /**
   * @param local makes changes while this member leads
   * @param channels gives the channel to the peer port of the member of that name
   */
  public RoutedMemberChanges(
      ReplicatedLog log,
      ReplicatedState state,
      Roster roster,
      LeaderMemberChanges local,
      Function<String, Channel> channels,
      NanoClock clock,
      RandomSource random,
      ScheduledExecutorService timer) {
    this.log = log;
    this.state = state;
    this.roster = roster;
    this.local = local;
    this.channels = channels;
    this.clock = clock;
    this.random = random;
    this.timer = timer;
  }

  @Override
  public List<Member> list() {
    Map<String, MemberRecord> records = new HashMap<>();
    state.members().forEach(record -> records.put(record.name(), record));
    List<Member> members = new ArrayList<>();
    for (Membership member : roster.present()) {
      MemberRecord record = records.get(member.name());

      members.add(
          new Member(
              member.id(),
              member.name(),
              record == null || record.peerUrl().isEmpty() ? member.peerUrl() : record.peerUrl(),
              record == null ? List.of() : record.clientUrls(),
              member.isLearner(),
              member.replacedId()));
    }
    return members;
  }

  @Override
  public MemberChange.Add adding(String peerUrl, boolean isLearner, long replacedId) {
    long id = random.nextLong();
    while (id == 0 || roster.withId(id) != null) {
      id = random.nextLong();
    }
    return new MemberChange.Add(
        id, ClusterIdentity.raftAddressOf(id).toString(), peerUrl, isLearner, replacedId);
  }

  @Override
  public void change(
      MemberChange change, ClientIdentity client, boolean isForced, Consumer<ChangeResult> done) {
    MemberChangeRequest request =
        MemberChangeRequest.newBuilder()
            .setChange(MemberCodec.record(change))
            .setClient(
                ClientRecord.newBuilder().setUser(client.user()).setAddress(client.address()))
            .setForced(isForced)
            .build();
    new Attempt(change, client, request, clock.nanoTime() + DEADLINE_NANOS, done).ask();
  }

  /** Sends one change to the leader, and retries until it is answered. */
  private final class Attempt implements StreamObserver<MemberChangeReply> {
    private final MemberChange change;
    private final ClientIdentity client;
    private final MemberChangeRequest request;
    private final long deadlineNanos;
    private final Consumer<ChangeResult> done;
    private final AtomicBoolean isDone = new AtomicBoolean();

    /** Whether the change is recorded, so a retry may find it complete. */
    private volatile boolean isRecorded;

    Attempt(
        MemberChange change,
        ClientIdentity client,
        MemberChangeRequest request,
        long deadlineNanos,
        Consumer<ChangeResult> done) {
      this.change = change;
      this.client = client;
      this.request = request;
      this.deadlineNanos = deadlineNanos;
      this.done = done;
    }

    void ask() {
      long leftNanos = deadlineNanos - clock.nanoTime();
      Leadership leadership = log.leadership();
      String leader = leadership.leader();
      if (leftNanos <= 0) {
        end(Answer.TIMED_OUT, "", 0);
      } else if (leadership.isLeader()) {
        local.change(change, client, request.getForced(), this::onNext);
      } else if (leader == null) {
        askLater();
      } else {
        // The client's call, in which this may run, can end before the answer comes.
        Context.ROOT.run(
            () ->
                MemberChangesGrpc.newStub(channels.apply(leader))
                    .withDeadlineAfter(leftNanos, TimeUnit.NANOSECONDS)
                    .change(request, this));
      }
    }

    private void askLater() {
      try {
        var unused = timer.schedule(this::ask, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
      } catch (RejectedExecutionException e) {
        end(Answer.TIMED_OUT, "", 0);
      }
    }

    @Override
    public void onNext(MemberChangeReply reply) {
      String detail = reply.getDetail();
      long memberId = reply.getMemberId();
      if (reply.getLogIndex() > 0) {
        isRecorded = true;
      }
      switch (reply.getResult()) {
        case DONE -> endWhenApplied(reply);
        case NOT_FOUND -> endUnlessMade(change instanceof MemberChange.Remove, Answer.NOT_FOUND);
        case NOT_A_LEARNER ->
            endUnlessMade(change instanceof MemberChange.Promote, Answer.NOT_A_LEARNER);
        case URL_TAKEN -> end(Answer.URL_TAKEN, detail, memberId);
        case NOT_LEVEL -> end(Answer.NOT_LEVEL, detail, memberId);
        case UNHEALTHY -> end(Answer.UNHEALTHY, detail, memberId);
        case NO_RIGHT -> end(Answer.NO_RIGHT, detail, memberId);
        case REFUSED, TOO_EARLY -> end(Answer.REFUSED, detail, memberId);
        case TRY_AGAIN, RESULT_UNSPECIFIED, UNRECOGNIZED -> askLater();
      }
    }

    /** If the change was already made, a rejection means that the requested state is in effect. */
    private void endUnlessMade(boolean isAsAsked, Answer refusal) {
      end(isRecorded && isAsAsked ? Answer.DONE : refusal, "", 0);
    }

    /** Responds once this member's list shows the change. A removed member may never apply it. */
    private void endWhenApplied(MemberChangeReply reply) {
      Runnable end = () -> end(Answer.DONE, reply.getDetail(), reply.getMemberId());
      if (change instanceof MemberChange.Remove remove && remove.id() == roster.ownId()) {
        end.run();
        return;
      }
      try {
        var unused = timer.schedule(end, deadlineNanos - clock.nanoTime(), TimeUnit.NANOSECONDS);
      } catch (RejectedExecutionException e) {
        end.run();
      }
      log.whenApplied(reply.getLogIndex(), end);
    }

    private void end(Answer answer, String detail, long memberId) {
      if (isDone.compareAndSet(false, true)) {
        done.accept(new ChangeResult(answer, detail, memberId));
      }
    }

    @Override
    public void onError(Throwable error) {
      askLater();
    }

    @Override
    public void onCompleted() {}
  }
}
