package io.leasehold.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.auth.User;
import io.leasehold.server.auth.Passwords.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class PasswordsTest {
  private static final String ADDRESS = "10.0.0.1:5000";

  /** The cheapest that bcrypt knows. */
  private static final int COST = 4;

  private final AtomicLong nanos = new AtomicLong();
  private final Random random = new Random(1);
  private int hashed;
  private boolean isFull;
  private boolean isHeld;
  private final List<Runnable> held = new ArrayList<>();
  private final Passwords passwords =
      new Passwords(
          COST,
          nanos::get,
          random::nextLong,
          task -> {
            if (isFull) {
              throw new RejectedExecutionException();
            }
            hashed++;
            if (isHeld) {
              held.add(task);
            } else {
              task.run();
            }
          });

  private User user(String password) {
    List<String> hashes = new ArrayList<>();
    passwords.hash(password, hashes::add, () -> {});
    return new User("ann", hashes.get(0), List.of(), 1, 1);
  }

  private Verdict check(@Nullable User user, String password) {
    List<Verdict> verdicts = new ArrayList<>();
    passwords.check("ann", user, password, ADDRESS, verdicts::add);
    return verdicts.get(0);
  }

  @Test
  void correctPasswordIsCachedForALimitedTime() {
    User ann = user("right");
    assertThat(check(ann, "right")).isEqualTo(Verdict.RIGHT);
    int before = hashed;
    for (int i = 0; i < 10_000; i++) {
      assertThat(check(ann, "right")).isEqualTo(Verdict.RIGHT);
    }
    assertThat(hashed).isEqualTo(before);
    nanos.addAndGet(TimeUnit.HOURS.toNanos(1));
    assertThat(check(ann, "right")).isEqualTo(Verdict.RIGHT);
    assertThat(hashed).isEqualTo(before + 1);
  }

  @Test
  void anotherPasswordMakesTheOldOneWrongAtOnce() {
    assertThat(check(user("right"), "right")).isEqualTo(Verdict.RIGHT);
    assertThat(check(user("new"), "right")).isEqualTo(Verdict.WRONG);
  }

  @Test
  void loginFailsWithoutPasswordOrForUnknownUser() {
    User certified = new User("ann", "", List.of(), 1, 1);
    assertThat(check(certified, "")).isEqualTo(Verdict.WRONG);
    assertThat(check(null, "right")).isEqualTo(Verdict.WRONG);
  }

  @Test
  void aPasswordOf72BytesMatchesTheHashThatEtcdMade() {
    String hash = "$2a$04$YrhDgRSL4MjjrNbwLSdXQukwOh5CHJrLMV6dFbdtWiDGlkKvI.ZPi";
    User migrated = new User("ann", hash, List.of(), 1, 1);

    assertThat(check(migrated, "p".repeat(72))).isEqualTo(Verdict.RIGHT);
    assertThat(check(migrated, "p".repeat(72) + "cut off by etcd")).isEqualTo(Verdict.RIGHT);
    assertThat(check(migrated, "p".repeat(71) + "q")).isEqualTo(Verdict.WRONG);
    assertThat(check(user("ü".repeat(36)), "ü".repeat(36))).isEqualTo(Verdict.RIGHT);
  }

  @Test
  void wrongGuessesAreThrottledButCorrectPasswordIsNot() {
    User ann = user("right");
    assertThat(check(ann, "right")).isEqualTo(Verdict.RIGHT);
    Verdict last = Verdict.WRONG;
    for (int i = 0; i < 1000 && last == Verdict.WRONG; i++) {
      last = check(ann, "guess " + i);
    }
    assertThat(last).isEqualTo(Verdict.TOO_MANY_WRONG);
    assertThat(check(ann, "right")).isEqualTo(Verdict.RIGHT);
    nanos.addAndGet(TimeUnit.HOURS.toNanos(1));
    assertThat(check(ann, "guess")).isEqualTo(Verdict.WRONG);
  }

  @Test
  void aHostThatRepeatsOneWrongPasswordIsNotLockedOutOnceItBecomesRight() {
    User before = user("old");
    for (int i = 0; i < 200; i++) {
      assertThat(check(before, "new")).isEqualTo(Verdict.WRONG);
    }
    assertThat(check(user("new"), "new")).isEqualTo(Verdict.RIGHT);
  }

  @Test
  void concurrentGuessesDoNotBypassTheThrottle() {
    User ann = user("right");
    List<Verdict> verdicts = new ArrayList<>();
    isHeld = true;
    for (int i = 0; i < 1000; i++) {
      passwords.check("ann", ann, "guess " + i, ADDRESS, verdicts::add);
    }
    held.forEach(Runnable::run);
    assertThat(verdicts).hasSize(1000).contains(Verdict.WRONG);
    assertThat(verdicts.stream().filter(Verdict.WRONG::equals).count()).isLessThanOrEqualTo(10);
  }

  @Test
  void excessRequestsAreRejected() {
    User ann = user("right");
    isFull = true;
    assertThat(check(ann, "right")).isEqualTo(Verdict.OVERLOADED);
  }
}
