package io.leasehold.examples;

import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.RecordedRun;
import io.leasehold.client.RunSchedule;
import java.time.ZoneId;
import java.util.Optional;

/** Writes the report once a night, however many hosts start this program. */
public final class NightlyJob {
  public static void main(String[] args) throws Exception {
    String run = RunSchedule.every("day").from("23:30").zone(ZoneId.of("Europe/Berlin")).runName();
    try (LeaseClient client = LeaseClient.fromEnvironment().build()) {
      Optional<RecordedRun> earlier =
          client.callWithLock("report", hold -> hold.once(run, NightlyJob::writeReport));
      System.out.println(earlier.isPresent() ? "skipped run " + earlier.get().name() : "done");
    } catch (LeaseLostException e) {
      System.out.println("lost the lock");
    }
  }

  private static void writeReport(Hold hold) throws InterruptedException {
    System.out.println("writing the report of run " + hold.runName().orElseThrow());
    Thread.sleep(3000); // Your work goes here.
  }
}
