package io.leasehold.raft.leaderlease;

import io.leasehold.raft.leaderlease.LeaderLease.Round;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Simulates elections with the real {@link LeaderStickiness} and {@link LeaderLease}. It covers
 * slow and lost messages, paused and restarted members, clocks of different rates, and members of
 * an earlier release that announce no window. Members ask for votes as early and as often as they
 * are allowed to.
 *
 * <p>After every event it checks that no member is certain of its leadership once another has been
 * elected. A seed determines the whole run.
 */
@SuppressWarnings("EnumOrdinal") // boxed counters would be updated after every event
final class LeadershipSimulation {
  /** The rules as they are, and mistakes that the check must catch. */
  enum Variant {
    CORRECT,
    /** The leader lease is longer than the window that voters were asked for. */
    LEASE_OUTLASTS_WINDOW,
    /** The leader lease counts from the answers instead of the sending. */
    LEASE_FROM_ANSWERS,
    /** The same for the regular heartbeats. */
    HEARTBEATS_FROM_ANSWERS,
    /** A voter applies the short window to every leader. */
    NAMED_WINDOW_IGNORED,
    /** A voter applies the short window to a leader that names none. */
    MISSING_WINDOW_IS_SHORT,
    /** A voter forgets a long window when the leader names a short one. */
    SHORT_WINDOW_ENDS_LONG,
    /** A voter that has just started votes at once. */
    RESTARTED_VOTER_FORGETS,
    /** A clock stands still while its machine is suspended. */
    CLOCK_STOPS_WHILE_SUSPENDED
  }

  /** What must happen often in many runs. */
  enum Event {
    ELECTION,
    SUSPENSION,
    RESTART,
    LONG_WINDOW_NAMED,
    SHORT_WINDOW_NAMED,
    NO_WINDOW_NAMED,
    TRANSFER,
    CERTAIN
  }

  private static final long MILLI = 1_000_000;
  private static final long ELECTION = 1000 * MILLI;
  private static final long SHORT_WINDOW = ELECTION / 5;
  private static final long EARLIER_LEASE = ELECTION * 6 / 10;
  private static final long PERIOD = ELECTION / VoteWindow.ROUNDS_PER_ELECTION;
  private static final long END = 40_000 * MILLI;

  /** Half of what the leader lease tolerates, in each direction. */
  private static final double RATE_ERROR = 0.1;

  private record Due(long atNanos, long order, Runnable action) {}

  private final Random random;
  private final Variant variant;
  private final long[] counts = new long[Event.values().length];
  private final PriorityQueue<Due> events =
      new PriorityQueue<>(
          (a, b) ->
              a.atNanos() != b.atNanos()
                  ? Long.compare(a.atNanos(), b.atNanos())
                  : Long.compare(a.order(), b.order()));
  private final List<Member> members = new ArrayList<>();
  private long now;
  private long order;
  private long electedTerm;

  /** The longest time between two faults. A leader needs seconds to return to the short window. */
  private final long calmNanos;

  /** Whether rounds are rare, so that the regular heartbeats renew the lease. */
  private final boolean isIdle;

  /** The longest that a message takes at the moment. */
  private long slowestNanos = 5 * MILLI;

  LeadershipSimulation(long seed, Variant variant) {
    this.random = new Random(seed);
    this.variant = variant;
    this.calmNanos = ELECTION << random.nextInt(4);
    this.isIdle = seed % 3 == 0;
    int size = random.nextBoolean() ? 3 : 5;
    boolean isMixed = random.nextBoolean();
    for (int i = 0; i < size; i++) {
      members.add(new Member(isMixed && random.nextBoolean()));
    }
  }

  /** Returns how often an event has happened in this run. */
  long countOf(Event event) {
    return counts[event.ordinal()];
  }

  /** Runs to the end; returns what went wrong, or null. */
  @Nullable String run() {
    members.forEach(Member::standLater);
    after(between(0, ELECTION), this::disturb);
    while (now < END) {
      Due next = events.remove();
      now = next.atNanos();
      next.action().run();
      for (Member member : members) {
        if (!member.suspended && member.leads && member.lease.isCertain(member.term)) {
          count(Event.CERTAIN);
          if (member.term < electedTerm) {
            return "certain of term " + member.term + " in term " + electedTerm + " at " + now;
          }
        }
      }
    }
    return null;
  }

  private void disturb() {
    Member member = members.get(random.nextInt(members.size()));
    switch (random.nextInt(7)) {
      case 0 -> member.suspend(between(0, 2 * ELECTION));
      case 1, 4, 5 -> members.stream().filter(some -> some.leads).forEach(Member::suspendBriefly);
      case 2 -> members.stream().filter(some -> random.nextBoolean()).forEach(Member::restart);
      case 3 -> members.stream().filter(some -> some.leads).forEach(Member::transfer);
      default -> slowestNanos = between(MILLI, random.nextBoolean() ? 5 * MILLI : ELECTION / 4);
    }
    after(between(0, calmNanos), this::disturb);
  }

  private void count(Event event) {
    counts[event.ordinal()]++;
  }

  private void after(long nanos, Runnable action) {
    events.add(new Due(now + nanos, order++, action));
  }

  private long between(long min, long max) {
    return min + (long) (random.nextDouble() * (max - min));
  }

  private void send(Member to, Runnable message) {
    if (random.nextInt(50) > 0) {
      int life = to.life;
      after(
          between(0, slowestNanos),
          () ->
              to.whenAwake(
                  () -> {
                    if (to.life == life) {
                      message.run();
                    }
                  }));
    }
  }

  /** One member: what it has on disk, and the real gate and lease, which a restart renews. */
  private final class Member {
    private final boolean isEarlierRelease;
    private final double rate = 1 + RATE_ERROR * (2 * random.nextDouble() - 1);
    private final long offsetNanos = random.nextLong();
    private final List<Runnable> deferred = new ArrayList<>();
    private long term;
    private @Nullable Member votedFor;

    private LeaderStickiness stickiness;
    private LeaderLease lease;
    private boolean leads;
    private long namedNanos;
    private int life;
    private boolean suspended;
    private long suspendedAt;
    private long lostNanos;

    Member(boolean isEarlierRelease) {
      this.isEarlierRelease = isEarlierRelease;
      this.stickiness = newGate(VoteWindow.longest(ELECTION));
      this.lease = newLease();
    }

    private long clock() {
      return offsetNanos + (long) ((now - lostNanos) * rate);
    }

    private LeaderStickiness newGate(long startWindow) {
      return new LeaderStickiness(this::clock, startWindow);
    }

    private LeaderLease newLease() {
      return new LeaderLease(this::clock, () -> term, true, new VoteWindow(ELECTION));
    }

    void whenAwake(Runnable action) {
      if (suspended) {
        deferred.add(action);
      } else {
        action.run();
      }
    }

    void suspend(long nanos) {
      if (suspended) {
        return;
      }
      count(Event.SUSPENSION);
      suspended = true;
      suspendedAt = now;
      after(
          nanos,
          () -> {
            suspended = false;
            if (variant == Variant.CLOCK_STOPS_WHILE_SUSPENDED) {
              lostNanos += now - suspendedAt;
            }
            // Its threads run in any order: it may serve clients before it reads its messages.
            List<Runnable> waiting = List.copyOf(deferred);
            deferred.clear();
            waiting.forEach(action -> after(between(0, 5 * MILLI), () -> whenAwake(action)));
          });
    }

    /** For about as long as a lease lasts, when mistakes show. */
    void suspendBriefly() {
      suspend(between(ELECTION / 10, ELECTION * 7 / 10));
    }

    void restart() {
      if (suspended) {
        return;
      }
      count(Event.RESTART);
      life++;
      leads = false;
      stickiness =
          newGate(variant == Variant.RESTARTED_VOTER_FORGETS ? 0 : VoteWindow.longest(ELECTION));
      lease = newLease();
      standLater();
    }

    private void later(long nanos, Runnable action) {
      int inLife = life;
      after(
          nanos,
          () ->
              whenAwake(
                  () -> {
                    if (life == inLife) {
                      action.run();
                    }
                  }));
    }

    // Leading

    private void lead() {
      count(Event.ELECTION);
      electedTerm = Math.max(electedTerm, term);
      leads = true;
      lease.lead(term);
      beginRound(term);
      members.stream().filter(other -> other != this).forEach(other -> heartbeat(other, term));
    }

    private void heartbeat(Member to, long ledTerm) {
      if (!leads || term != ledTerm || isEarlierRelease) {
        return;
      }
      long sent = clock();
      long window = lease.window().nanos();
      Consumer<Long> answered =
          answerTerm -> {
            long since = variant == Variant.HEARTBEATS_FROM_ANSWERS ? clock() : sent;
            if (answerTerm == ledTerm && lease.acknowledged(to, ledTerm, since, this::isMajority)) {
              stickiness.leadershipProven(lease.window().nanos());
            }
          };
      send(to, () -> to.hear(this, ledTerm, window, answered));
      later(2 * PERIOD, () -> heartbeat(to, ledTerm));
    }

    private boolean isMajority(Predicate<Object> hasAnswered) {
      int answers = 0;
      for (Member member : members) {
        answers += hasAnswered.test(member) ? 1 : 0;
      }
      return answers >= members.size() / 2;
    }

    private void beginRound(long ledTerm) {
      if (!leads || term != ledTerm) {
        return;
      }
      Round begun = lease.begin(ledTerm);
      Round round = isEarlierRelease ? new Round(ledTerm, begun.sentNanos(), EARLIER_LEASE) : begun;
      long window = isEarlierRelease ? 0 : lease.window().nanos();
      count(
          window == 0
              ? Event.NO_WINDOW_NAMED
              : window == SHORT_WINDOW ? Event.SHORT_WINDOW_NAMED : Event.LONG_WINDOW_NAMED);
      if (window < namedNanos && random.nextBoolean()) {
        // A long window must still be honored after the voters receive a short one.
        after(slowestNanos, this::suspendBriefly);
      }
      namedNanos = window;
      long startedAt = now;
      boolean[] isOver = {false};
      Runnable next =
          () -> {
            if (!isOver[0]) {
              isOver[0] = true;
              long period = isIdle && !isEarlierRelease ? 5 * ELECTION : PERIOD;
              later(Math.max(0, startedAt + period - now), () -> beginRound(ledTerm));
            }
          };
      int[] heard = {1};
      for (Member other : members) {
        if (other != this) {
          send(
              other,
              () ->
                  other.hear(
                      this,
                      ledTerm,
                      window,
                      answerTerm -> {
                        if (answerTerm > term) {
                          moveTo(answerTerm);
                        } else if (answerTerm == ledTerm
                            && ++heard[0] == members.size() / 2 + 1
                            && !isOver[0]
                            && leads
                            && term == ledTerm) {
                          lease.confirm(asConfirmed(round));
                          stickiness.leadershipProven(lease.window().nanos());
                          next.run();
                        }
                      }));
        }
      }
      later(ELECTION, next);
    }

    private Round asConfirmed(Round round) {
      return switch (variant) {
        case LEASE_OUTLASTS_WINDOW ->
            new Round(round.term(), round.sentNanos(), round.leaseNanos() * 2);
        case LEASE_FROM_ANSWERS -> new Round(round.term(), clock(), round.leaseNanos());
        default -> round;
      };
    }

    void transfer() {
      if (leads && !suspended) {
        count(Event.TRANSFER);
        Member successor = members.get(random.nextInt(members.size()));
        long ledTerm = lease.giveUp();
        send(
            successor,
            () -> {
              successor.stickiness.appointedSuccessor(ledTerm);
              successor.stand();
            });
      }
    }

    // Following

    private void hear(Member leader, long leaderTerm, long named, Consumer<Long> answer) {
      if (leaderTerm >= term) {
        gateHears(leaderTerm, named);
        if (leaderTerm > term) {
          moveTo(leaderTerm);
        }
      }
      long answered = term;
      send(leader, () -> answer.accept(answered));
    }

    private void gateHears(long leaderTerm, long named) {
      long window = named > 0 ? named : VoteWindow.longest(ELECTION);
      if (isEarlierRelease) {
        window = VoteWindow.longest(ELECTION);
      } else if (variant == Variant.NAMED_WINDOW_IGNORED
          || (variant == Variant.MISSING_WINDOW_IS_SHORT && named == 0)) {
        window = SHORT_WINDOW;
      } else if (variant == Variant.SHORT_WINDOW_ENDS_LONG) {
        stickiness = newGate(0);
      }
      stickiness.leaderContacted(leaderTerm, window);
    }

    private void moveTo(long laterTerm) {
      term = laterTerm;
      votedFor = null;
      leads = false;
      lease.drop();
    }

    // Electing

    private void standLater() {
      later(
          between(0, ELECTION / 4),
          () -> {
            stand();
            standLater();
          });
    }

    private void stand() {
      boolean isSuccessor = stickiness.isSuccessor(term + 1, false);
      if (leads || !stickiness.mayAskForVotes(term + 1, false)) {
        return;
      }
      moveTo(term + 1);
      votedFor = this;
      long asked = term;
      int[] votes = {1};
      for (Member other : members) {
        if (other != this) {
          send(
              other,
              () ->
                  other.vote(
                      this,
                      asked,
                      isSuccessor,
                      () -> {
                        if (++votes[0] == members.size() / 2 + 1 && term == asked && !leads) {
                          lead();
                        }
                      }));
        }
      }
    }

    private void vote(Member candidate, long asked, boolean isTransfer, Runnable granted) {
      Boolean isGranted =
          stickiness.considerVote(
              isTransfer,
              () -> {
                if (asked > term) {
                  moveTo(asked);
                }
                if (asked == term && votedFor == null) {
                  votedFor = candidate;
                }
                return asked == term && votedFor == candidate;
              });
      if (Boolean.TRUE.equals(isGranted)) {
        send(candidate, granted);
      }
    }
  }
}
