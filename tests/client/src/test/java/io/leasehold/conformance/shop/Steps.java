package io.leasehold.conformance.shop;

import io.leasehold.client.Hold;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;

/** Stands in for a shop's real work, and writes the journal of the fault run. Any thread. */
final class Steps {
  private static final String INSTANCE = System.getenv("LEASE_CLIENT_NAME");
  private static final long BRIEF_MILLIS = 50;
  private static final long WATCHFUL_MILLIS = 4000;
  private static final long CLEAN_UP_MILLIS = 1000;

  private Steps() {}

  static void note(String event) throws IOException {
    Files.writeString(Path.of("journal"), INSTANCE + " " + event + "\n", StandardOpenOption.APPEND);
  }

  /** Does one step under the given locks. */
  static void step(String work, Map<String, Hold> holds) throws IOException, InterruptedException {
    noteWork(holds);
    try {
      switch (instruction(work)) {
        case 'x' -> System.exit(0);
        case 'w' -> Thread.sleep(WATCHFUL_MILLIS);
        default -> Thread.sleep(BRIEF_MILLIS);
      }
    } finally {
      noteWork(holds);
    }
  }

  /** Cleans up slowly after an interrupt, so that the stops of both locks arrive within it. */
  static void finishOrder(Map<String, Hold> holds) throws IOException, InterruptedException {
    try {
      step("order", holds);
      note("finished order");
    } catch (InterruptedException e) {
      Thread.sleep(CLEAN_UP_MILLIS);
      throw e;
    }
  }

  /** Returns normally even if it is interrupted, so the client alone must prevent the record. */
  static void finishPayout(Hold hold) throws IOException {
    String run = hold.runName().orElseThrow();
    note("began payout " + run);
    try {
      step("payout", Map.of("payout", hold));
      note("finished payout " + run);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** If the run has set a trap for this work, waits for its instruction and ignores interrupts. */
  private static int instruction(String work) throws IOException {
    if (!Files.deleteIfExists(Path.of("trap-" + work))) {
      return 'b';
    }
    note("trapped " + work);
    return System.in.read();
  }

  private static void noteWork(Map<String, Hold> holds) throws IOException {
    for (Map.Entry<String, Hold> held : holds.entrySet()) {
      note("worked " + held.getKey() + " " + held.getValue().fencingToken());
    }
  }
}
