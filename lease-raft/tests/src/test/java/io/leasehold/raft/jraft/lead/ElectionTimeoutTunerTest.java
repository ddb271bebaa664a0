package io.leasehold.raft.jraft.lead;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import io.leasehold.raft.Leadership;
import io.leasehold.raft.leaderlease.LeaderStickiness;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class ElectionTimeoutTunerTest {
  private static final int ELECTION_MILLIS = 1000;
  private static final int SHORT_MILLIS = 200;
  private static final int LONG_MILLIS = 800;

  private final AtomicLong now = new AtomicLong(7_000_000_000L);
  private final LeaderStickiness stickiness =
      new LeaderStickiness(now::get, LONG_MILLIS * 1_000_000L);
  private final AtomicLong currentTerm = new AtomicLong(3);
  private final AtomicReference<Leadership> leadership =
      new AtomicReference<>(new Leadership(3, "n1", false));
  private final RaftOptions raftOptions = new RaftOptions();
  private final NodeOptions options = new NodeOptions();

  /** What the timer was set to, with the upper end of the random delay at that moment. */
  private final List<String> settings = new ArrayList<>();

  private final List<Runnable> executed = new ArrayList<>();
  private long nextCheckMillis;

  @Test
  void nextCheckComesWhenTheLeaderCouldBeSuspectedAndSoonAfterADisconnect() {
    ElectionTimeoutTuner haste = haste("n2");
    hear(SHORT_MILLIS);
    pass(40);
    haste.check();
    assertThat(nextCheckMillis).isEqualTo(261);

    aborted(haste);
    assertThat(nextCheckMillis).isEqualTo(50);
  }

  @Test
  void firstCandidateCampaignsSoonAfterTheLeaderDies() {
    ElectionTimeoutTuner haste = haste("n2");
    aborted(haste);
    assertThat(settings).containsExactly("220+10");
    assertThat(options.getElectionTimeoutMs()).as("votes for others").isEqualTo(SHORT_MILLIS);
    assertThat(raftOptions.getMaxElectionDelayMs()).isEqualTo(300);
  }

  @Test
  void nextCandidateCampaignsLater() {
    ElectionTimeoutTuner haste = haste("n3");
    aborted(haste);
    assertThat(settings).containsExactly("470+10");
    assertThat(options.getElectionTimeoutMs()).as("votes for others").isEqualTo(SHORT_MILLIS);
  }

  @Test
  void leadersLongWindowIsRespectedAfterADisconnect() {
    ElectionTimeoutTuner haste = haste("n2");
    hear(LONG_MILLIS);
    haste.leaderDisconnected();
    runExecuted();
    assertThat(settings).containsExactly("820+10");
  }

  @Test
  void silentLeaderGetsTheLongWindow() {
    ElectionTimeoutTuner haste = haste("n2");
    pass(LONG_MILLIS);
    hear(SHORT_MILLIS);
    pass(300);
    haste.check();
    assertThat(settings).isEmpty();
    pass(1);
    haste.check();
    assertThat(settings).containsExactly("820+10");
    haste.check();
    assertThat(settings).hasSize(1);
  }

  @Test
  void silentLeaderThatThenDisconnectsGetsTheShortWindow() {
    ElectionTimeoutTuner haste = haste("n2");
    pass(LONG_MILLIS);
    hear(SHORT_MILLIS);
    pass(301);
    haste.check();
    haste.leaderDisconnected();
    runExecuted();
    assertThat(settings).containsExactly("820+10", "220+10");
  }

  @Test
  void votingEndsTheShortTimeout() {
    ElectionTimeoutTuner haste = haste("n2");
    aborted(haste);
    pass(250);
    leadership.set(new Leadership(3, null, false));
    haste.check();
    assertThat(settings).hasSize(1);
    currentTerm.set(4); // it has voted, and the new leader's first message takes a moment
    haste.check();
    assertThat(settings).containsExactly("220+10", "820+10");
  }

  @Test
  void memberThatAloneLostTheLeaderBacksOff() {
    ElectionTimeoutTuner haste = haste("n2");
    aborted(haste);
    pass(ELECTION_MILLIS);
    haste.check();
    assertThat(settings).hasSize(1);
    pass(1);
    haste.check();
    assertThat(settings).containsExactly("220+10", "820+10");
    pass(ELECTION_MILLIS + 1);
    haste.check();
    assertThat(settings).hasSize(2);
  }

  @Test
  void messageFromTheLeaderRestoresTheTimeout() {
    ElectionTimeoutTuner haste = haste("n2");
    aborted(haste);
    haste.check();
    assertThat(settings).as("heard before its stream ended").hasSize(1);
    pass(100);
    hear(SHORT_MILLIS);
    pass(10);
    haste.check();
    assertThat(settings).containsExactly("220+10", "1000+300");
  }

  @Test
  void shortTimeoutLastsUntilThereIsALeader() {
    ElectionTimeoutTuner haste = haste("n2");
    aborted(haste);
    leadership.set(new Leadership(3, null, false));
    pass(100);
    hear(SHORT_MILLIS);
    haste.check();
    assertThat(settings).hasSize(1);
    leadership.set(new Leadership(4, "n2", true));
    haste.check();
    assertThat(settings).containsExactly("220+10", "1000+300");
  }

  @Test
  void leaderDoesNotShortenItsTimeout() {
    leadership.set(new Leadership(3, "n2", true));
    ElectionTimeoutTuner haste = haste("n2");
    pass(5000);
    haste.check();
    haste.leaderDisconnected();
    runExecuted();
    assertThat(settings).isEmpty();
  }

  @Test
  void electionJitterGrowsWhileThereIsNoLeader() {
    ElectionTimeoutTuner haste = haste("n2");
    leadership.set(new Leadership(3, null, false));
    haste.check();
    List<Integer> delays = new ArrayList<>();
    for (int second = 0; second < 60; second += 3) {
      delays.add(raftOptions.getMaxElectionDelayMs());
      pass(3000);
      haste.check();
    }
    assertThat(delays).startsWith(300, 600, 1200, 2400, 4000, 4000).endsWith(4000);
    haste.leaderDisconnected();
    runExecuted();
    assertThat(raftOptions.getMaxElectionDelayMs()).isEqualTo(4000);
    leadership.set(new Leadership(9, "n1", false));
    hear(SHORT_MILLIS);
    haste.check();
    assertThat(raftOptions.getMaxElectionDelayMs()).isEqualTo(300);
  }

  private ElectionTimeoutTuner haste(String ownName) {
    ElectionTimeoutTuner haste =
        new ElectionTimeoutTuner(
            now::get,
            stickiness,
            currentTerm::get,
            ownName,
            ELECTION_MILLIS,
            timer(),
            leadership::get,
            () -> List.of("n1", "n2", "n3"));
    haste.start(node());
    return haste;
  }

  /** Ends the connections of a leader that has named the short window for long. */
  private void aborted(ElectionTimeoutTuner haste) {
    pass(LONG_MILLIS);
    hear(SHORT_MILLIS);
    haste.leaderDisconnected();
    runExecuted();
  }

  private void hear(int windowMillis) {
    stickiness.leaderContacted(3, windowMillis * 1_000_000L);
  }

  private void pass(long millis) {
    now.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  private void runExecuted() {
    executed.forEach(Runnable::run);
    executed.clear();
  }

  private Node node() {
    return proxy(
        Node.class,
        (method, arguments) ->
            switch (method) {
              case "getRaftOptions" -> raftOptions;
              case "getOptions" -> options;
              case "resetElectionTimeoutMs" -> {
                settings.add(arguments[0] + "+" + raftOptions.getMaxElectionDelayMs());
                options.setElectionTimeoutMs((int) arguments[0]);
                yield null;
              }
              default -> throw new AssertionError(method);
            });
  }

  private ScheduledExecutorService timer() {
    return proxy(
        ScheduledExecutorService.class,
        (method, arguments) ->
            switch (method) {
              case "schedule" -> {
                nextCheckMillis = (long) arguments[1];
                yield null;
              }
              case "execute" -> {
                executed.add((Runnable) arguments[0]);
                yield null;
              }
              default -> throw new AssertionError(method);
            });
  }

  @FunctionalInterface
  private interface Calls {
    Object call(String method, Object[] arguments);
  }

  private static <T> T proxy(Class<T> type, Calls calls) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (self, method, arguments) -> calls.call(method.getName(), arguments)));
  }
}
