package io.leasehold.server.forward;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.core.log.ProposalResult.Rejection;
import io.leasehold.raft.codec.EntryCodec;
import io.leasehold.raft.proto.v1.CommandBatch;
import io.leasehold.raft.proto.v1.CommandRefusals;
import io.leasehold.server.fake.FakeCall;
import io.leasehold.server.fake.FakeCluster;
import io.leasehold.server.fake.FakeCluster.Commits;
import io.leasehold.server.fake.RoutedReplicas;
import io.leasehold.server.fake.StubLeader;
import io.leasehold.server.route.LocalLeader;
import io.leasehold.server.route.PendingCommands;
import io.leasehold.server.route.Reply;
import io.leasehold.server.route.RequestFailure;
import io.leasehold.server.route.RequestRouter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Tests that puts through any member apply once, despite leader changes, refusals, and lost,
 * delayed or duplicated messages. Each put has its own key, whose version shows how often it was
 * applied.
 */
final class CommandsAppliedOnceTest {
  private static final List<String> NAMES = List.of("n1", "n2", "n3");
  private static final int PUTS = 6_000;
  private static final int UNDER_WAY = 40;
  private static final int CHAOS_MILLIS = 25;

  @AutoClose private final RoutedReplicas routed = new RoutedReplicas(NAMES.toArray(String[]::new));
  private final FakeCluster replicas = routed.cluster();

  @AutoClose("shutdownNow")
  private final ScheduledExecutorService chaos = Executors.newSingleThreadScheduledExecutor();

  private final Map<String, Member> members = new LinkedHashMap<>();

  /** What links still hold of what they were given. */
  private final ConcurrentLinkedQueue<Runnable> delayed = new ConcurrentLinkedQueue<>();

  private final AtomicInteger begun = new AtomicInteger();
  private final Map<Integer, Object> results = new ConcurrentHashMap<>();

  private static boolean chance(int percent) {
    return ThreadLocalRandom.current().nextInt(100) < percent;
  }

  @Test
  void noPutIsAppliedTwiceAndEachAnswerIsTrue() {
    NAMES.forEach(name -> members.put(name, new Member(name)));
    var unused =
        chaos.scheduleWithFixedDelay(
            this::disturb, CHAOS_MILLIS, CHAOS_MILLIS, TimeUnit.MILLISECONDS);
    for (int i = 0; i < UNDER_WAY; i++) {
      putNext();
    }
    await().until(() -> results.size() >= PUTS / 2);
    chaos.shutdown();
    await().until(chaos::isTerminated);
    replicas.commits(Commits.AT_ONCE);
    replicas.elect("n2");
    await().until(() -> results.size() == PUTS);
    deliverDelayed();
    replicas.elect("n3");
    long revision = replicas.replica("n3").revision();
    await().until(() -> replicas.replica("n1").revision() >= revision);

    int applied = 0;
    try (KeyReadTransaction keys = replicas.replica("n1").openKeys()) {
      for (Map.Entry<Integer, Object> put : results.entrySet()) {
        VersionedKeyValue key = keys.get(key(put.getKey()), keys.revision());
        long version = key == null ? 0 : key.version();
        applied += (int) version;
        if (put.getValue() instanceof Outcome.Transacted) {
          assertThat(version).as("an answered put: %s", put).isEqualTo(1);
        } else if (put.getValue() == RequestFailure.UNKNOWN_OUTCOME) {
          assertThat(version).as("a put of unknown fate").isBetween(0L, 1L);
        } else {
          assertThat(version).as("a put that failed: %s", put.getValue()).isZero();
        }
      }
    }
    assertThat(applied).isGreaterThan(PUTS / 2);
  }

  private static ByteArray key(int number) {
    return ByteArray.utf8("put/" + number);
  }

  private void putNext() {
    int number = begun.getAndIncrement();
    if (number >= PUTS) {
      return;
    }
    TxnOp put = new TxnOp.Put(key(number), ByteArray.EMPTY, 0, false, false, false);
    members
        .get(NAMES.get(number % NAMES.size()))
        .router
        .propose(
            ClientIdentity.MEMBER,
            new Command.Transact(Transaction.of(put)),
            Reply.of(outcome -> ended(number, outcome), why -> ended(number, why)));
  }

  private void ended(int number, Object result) {
    assertThat(results.put(number, result)).as("a second answer").isNull();
    routed.scheduler().execute(this::putNext);
  }

  private void disturb() {
    String any = NAMES.get(ThreadLocalRandom.current().nextInt(NAMES.size()));
    if (chance(30)) {
      replicas.commits(List.of(Commits.values()).get(ThreadLocalRandom.current().nextInt(4)));
    } else if (chance(30)) {
      replicas.commits(Commits.AT_ONCE);
      replicas.elect(any);
    } else if (chance(5)) {
      members.get(any).pending.skipped(0);
    } else {
      deliverDelayed();
    }
  }

  private void deliverDelayed() {
    for (Runnable next = delayed.poll(); next != null; next = delayed.poll()) {
      next.run();
    }
  }

  /** A member with both ends of forwarding. */
  private final class Member {
    private final PendingCommands pending;
    private final RequestRouter router;
    private final CommandDeduplicator forwarded = new CommandDeduplicator();
    private final LocalLeader toOthers;

    Member(String name) {
      pending = new PendingCommands(1 + NAMES.indexOf(name), 1);
      toOthers =
          new LocalLeader(
              replicas.replica(name),
              replicas.replica(name),
              System::nanoTime,
              result -> {},
              forwarded::refused);
      router = routed.startRouter(name, pending, leader -> new BadLink(this, members.get(leader)));
    }

    void serve(CommandBatch batch, AnswerQueue<CommandRefusals> refusals) {
      // Of a term that it never led, a leader refuses all.
      CommandBatch served = chance(5) ? batch.toBuilder().setTerm(0).build() : batch;
      forwarded.append(served, refusals, toOthers);
    }
  }

  /** Carries one command, well or badly. When it loses anything, the stream is over. */
  private final class BadLink extends FakeCall<CommandRefusals> implements StubLeader {
    private final Member from;
    private final Member to;
    private volatile long lastTerm;

    BadLink(Member from, Member to) {
      this.from = from;
      this.to = to;
    }

    @Override
    public void append(LoggedCommand command, long term) {
      lastTerm = term;
      CommandBatch batch =
          CommandBatch.newBuilder()
              .setTerm(term)
              .setCommands(ByteString.copyFrom(EntryCodec.encode(List.of(command))))
              .setOldestRequest(from.pending.oldest())
              .build();
      AnswerQueue<CommandRefusals> refusals = new AnswerQueue<>(this, Runnable::run);
      boolean isBroken = chance(15);
      if (isBroken && chance(60)) {
        delayed.add(() -> to.serve(batch, refusals));
      } else if (!isBroken || chance(50)) {
        to.serve(batch, refusals);
      }
      if (isBroken) {
        from.pending.streamEnded(term);
      }
    }

    @Override
    public void onNext(CommandRefusals refused) {
      if (chance(20)) {
        from.pending.streamEnded(lastTerm);
      } else {
        refused.getNotNowList().forEach(n -> from.pending.refused(n, Rejection.NOT_LEADER));
      }
    }
  }
}
