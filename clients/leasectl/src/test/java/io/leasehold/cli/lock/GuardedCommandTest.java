package io.leasehold.cli.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.cli.lock.GuardedCommand.Ending;
import io.leasehold.cli.time.Clocks;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests real processes under a lock whose expiry the test controls. */
@Timeout(60)
final class GuardedCommandTest {
  private static final Duration TTL = Duration.ofSeconds(3);

  @TempDir Path home;
  private final Clocks clocks = Clocks.system();

  /** Until when it is held, on the monotonic clock. */
  private final AtomicLong deadlineNanos = new AtomicLong(clocks.nanoTime() + TTL.toNanos());

  private Duration remaining() {
    long left = deadlineNanos.get() - clocks.nanoTime();
    return left > 0 ? Duration.ofNanos(left) : Duration.ZERO;
  }

  private GuardedCommand start(String script) throws Exception {
    return GuardedCommand.start(
        List.of("sh", "-c", script),
        Map.of("HOME_OF_TEST", home.toString()),
        this::remaining,
        TTL,
        clocks,
        System.err::println);
  }

  @Test
  void aCommandThatEndsByItselfEndsWithItsOwnCode() throws Exception {
    deadlineNanos.addAndGet(Duration.ofMinutes(1).toNanos());
    assertThat(start("exit 7").await(false)).isEqualTo(new Ending(7, false));
    assertThat(start("kill -9 $$").await(false)).isEqualTo(new Ending(137, false));
    assertThat(
            GuardedCommand.start(
                    List.of("no such program"),
                    Map.of(),
                    this::remaining,
                    TTL,
                    clocks,
                    System.err::println)
                .await(false))
        .isEqualTo(new Ending(127, false));
    assertThat(
            GuardedCommand.start(
                    List.of("/etc/passwd"),
                    Map.of(),
                    this::remaining,
                    TTL,
                    clocks,
                    System.err::println)
                .await(false))
        .isEqualTo(new Ending(126, false));
  }

  @Test
  void extendingTheLockExtendsTheCommand() throws Exception {
    GuardedCommand command = start("sleep 5; echo done >$HOME_OF_TEST/out");
    Thread renewals =
        new Thread(
            () -> {
              try {
                for (int i = 0; i < 8; i++) {
                  clocks.pause(Duration.ofMillis(700));
                  deadlineNanos.set(clocks.nanoTime() + TTL.toNanos());
                }
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            });
    renewals.start();
    assertThat(command.await(false)).isEqualTo(new Ending(0, false));
    renewals.interrupt();
    assertThat(home.resolve("out")).content().isEqualTo("done\n");
  }

  @Test
  void aCommandThatHandlesTermMayCleanUpBeforeTheLockExpires() throws Exception {
    GuardedCommand command =
        start("trap 'echo cleaned >$HOME_OF_TEST/out; exit 0' TERM; sleep 30 & wait");
    Ending ending = command.await(false);
    assertThat(deadlineNanos.get() - clocks.nanoTime()).as("left of the hold").isPositive();
    assertThat(ending.wasEnded()).isTrue();
    assertThat(home.resolve("out")).content().isEqualTo("cleaned\n");
  }

  @Test
  void aCommandThatIgnoresTermIsKilledWithItsChildrenBeforeTheLockExpires() throws Exception {
    String loop = "while :; do echo alive >>$HOME_OF_TEST/";
    GuardedCommand command =
        start(
            "trap '' TERM; ("
                + loop
                + "child; sleep 0.05; done) & "
                + loop
                + "own; sleep 0.05; done");
    long endMillis = clocks.wallMillis() + remaining().toMillis();
    Ending ending = command.await(false);
    assertThat(ending).isEqualTo(new Ending(137, true));
    clocks.pause(Duration.ofMillis(300));
    for (String file : List.of("own", "child")) {
      List<String> lines = Files.readAllLines(home.resolve(file));
      assertThat(lines).hasSizeGreaterThan(5);
      long lastMillis = Files.getLastModifiedTime(home.resolve(file)).toMillis();
      assertThat(lastMillis).as(file).isLessThan(endMillis);
    }
  }

  @Test
  void aHoldThatIsLostBeforeItsTimeEndsTheCommandAtOnce() throws Exception {
    GuardedCommand command = start("trap '' TERM; sleep 30");
    clocks.pause(Duration.ofMillis(300));
    long lostNanos = clocks.nanoTime();
    deadlineNanos.set(lostNanos);
    assertThat(command.await(false)).isEqualTo(new Ending(137, true));
    assertThat(Duration.ofNanos(clocks.nanoTime() - lostNanos)).isLessThan(Duration.ofMillis(1500));
  }

  @Test
  void signalsArePassedOn() throws Exception {
    GuardedCommand command =
        start("trap 'exit 3' TERM; echo ready >$HOME_OF_TEST/out; sleep 30 & wait");
    while (!Files.exists(home.resolve("out"))) {
      clocks.pause(Duration.ofMillis(20));
    }
    // TERM, since a shell cannot trap what was ignored when the tests were started, as under nohup.
    command.pass(Signals.Signal.TERM);
    assertThat(command.await(false)).isEqualTo(new Ending(3, false));
  }

  @Test
  void sigtermIsSentWithAThirdOfTheTtlLeftAndSigkillBeforeExpiry() {
    GraceRule rule = GraceRule.of(Duration.ofSeconds(9));
    assertThat(rule.untilTerm(Duration.ofSeconds(9))).isEqualTo(Duration.ofSeconds(6));
    assertThat(rule.fromTermToKill(Duration.ofSeconds(9))).isEqualTo(Duration.ofMillis(2550));
    assertThat(rule.untilTerm(Duration.ofSeconds(2))).isZero();
    assertThat(rule.fromTermToKill(Duration.ofSeconds(2))).isEqualTo(Duration.ofMillis(1550));
    assertThat(rule.fromTermToKill(Duration.ofMillis(100))).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCommandWhoseGuardHangsEndsWithItsLock(boolean isRevoked) throws Exception {
    if (isRevoked) {
      deadlineNanos.addAndGet(Duration.ofMinutes(1).toNanos());
    }
    // The reader of this pipe exits when the command and its orphan have both closed it.
    Path pipe = home.resolve("pipe");
    new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor();
    Process reader = new ProcessBuilder("cat", pipe.toString()).start();
    GuardedCommand command =
        start("trap '' TERM; cd $HOME_OF_TEST; exec >pipe; (sleep 30 &); echo >out; exec sleep 30");
    while (home.resolve("out").toFile().length() == 0) {
      clocks.pause(Duration.ofMillis(20));
    }
    String shells =
        ProcessHandle.current()
            .descendants()
            .filter(one -> one.info().commandLine().orElse("").contains("for guard.sh"))
            .map(one -> " " + one.pid())
            .collect(Collectors.joining());
    assertThat(shells).isNotEmpty();
    new ProcessBuilder("sh", "-c", "kill -STOP" + shells).start().waitFor();
    if (isRevoked) {
      deadlineNanos.set(clocks.nanoTime());
    }
    FutureTask<Ending> ending = new FutureTask<>(() -> command.await(false));
    new Thread(ending).start();
    try {
      assertThat(reader.onExit()).succeedsWithin(TTL.multipliedBy(2));
    } finally {
      new ProcessBuilder("sh", "-c", "kill -CONT" + shells).start().waitFor();
    }
    assertThat(ending.get()).isEqualTo(new Ending(137, true));
  }
}
