package io.leasehold.jepsen.life;

import io.leasehold.harness.Conditions;
import io.leasehold.jepsen.client.RunClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/** Makes the random choices of a run, and writes its steps to {@code steps.txt} as they happen. */
final class Journal {
  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss.SSS");

  private final SplittableRandom seeds;
  private final Random random = new Random();
  private final Path file;
  private final RunClock clock = new RunClock();

  Journal(long seed, Path file) {
    this.seeds = new SplittableRandom(seed);
    this.file = file;
    beginStep();
  }

  /** Makes the next choices independent of how many numbers the steps before have used. */
  void beginStep() {
    random.setSeed(seeds.nextLong());
  }

  RunClock clock() {
    return clock;
  }

  /** Writes a line with the time of day, by which it is found in the members' logs. */
  void note(String line) {
    String time = LocalTime.now(ZoneId.systemDefault()).format(TIME);
    try {
      Files.writeString(
          file, time + " " + line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  boolean chance(double share) {
    return random.nextDouble() < share;
  }

  int below(int bound) {
    // Uses one number whatever the bound.
    return (int) (random.nextDouble() * bound);
  }

  <T> T any(List<T> choices) {
    return choices.get(below(choices.size()));
  }

  <T> List<T> shuffled(List<T> all) {
    List<T> shuffled = new ArrayList<>(all);
    Collections.shuffle(shuffled, newRandom());
    return shuffled;
  }

  Random newRandom() {
    return new Random(random.nextLong());
  }

  /** Lets a random time pass. */
  void linger(int millisMax) {
    Conditions.letPass(Duration.ofMillis(below(millisMax)));
  }
}
