package io.leasehold.jepsen.workload;

import io.leasehold.jepsen.history.KeyRange;
import io.leasehold.jepsen.history.Request;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Adds elements to sets and reads whole sets. */
final class SetAdd implements Workload {
  private static final int PLAYERS = 5;

  /** Reads return a whole set, so its size is bounded. */
  private static final int ELEMENTS_OF_A_SET = 100;

  @Override
  public void begin(WorkloadContext stage) {
    AtomicLong elements = new AtomicLong();
    stage.playSeveral(PLAYERS, "adder", player -> turn(player, elements));
    stage.playOnEach("adder", player -> turn(player, elements));
  }

  private static void turn(WorkloadClient player, AtomicLong elements) throws InterruptedException {
    if (player.chance(0.85)) {
      long element = elements.getAndIncrement();
      player.put(setOf(element) + element, 0);
    } else {
      KeyRange all = KeyRange.prefix(setOf(elements.get()));
      player.call(new Request.Range(all, 0, player.chance(0.2), 0, false, Request.Order.KEY));
    }
    player.restAbout(40);
  }

  private static String setOf(long element) {
    return "set/" + element / ELEMENTS_OF_A_SET + "/";
  }

  @Override
  public Map<String, Double> minimumsPerSecond() {
    return Map.of("ops ok", 30.0);
  }
}
