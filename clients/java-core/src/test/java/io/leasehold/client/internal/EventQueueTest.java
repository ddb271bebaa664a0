package io.leasehold.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests what a slow consumer receives from an event queue, and from the executor below it. */
final class EventQueueTest {
  private static final List<Integer> EVENTS = IntStream.range(0, 1500).boxed().toList();

  private final List<Runnable> delayed = new ArrayList<>();
  private final List<Integer> received = new ArrayList<>();

  @Test
  void aSlowListenerMissesOnlyTheOldestEvents() {
    EventQueue<Integer> queue = new EventQueue<>(delayed::add, received::add);
    EVENTS.forEach(queue::tell);
    assertThat(queue.isBehind()).isTrue();

    delayed.forEach(Runnable::run);

    assertThat(received).isEqualTo(EVENTS.subList(1500 - 1024, 1500));
    assertThat(queue.isBehind()).isFalse();
  }

  @Test
  void aSerialExecutorDropsNoTask() {
    SerialExecutor serial = new SerialExecutor(delayed::add);
    EVENTS.forEach(event -> serial.execute(() -> received.add(event)));
    assertThat(delayed).hasSize(1);

    delayed.forEach(Runnable::run);

    assertThat(received).isEqualTo(EVENTS);
  }
}
