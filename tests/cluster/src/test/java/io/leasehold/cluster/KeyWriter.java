package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import io.leasehold.harness.MemberProcess;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Writes keys sequentially on its own thread, each through a different running member, and records
 * which were acknowledged.
 */
final class KeyWriter implements AutoCloseable {
  private static final String PREFIX = "written/";

  /** Bounds what it leaves behind. */
  private static final int WRITES_MAX = 1_000_000;

  private final List<MemberProcess> members;
  private final AtomicBoolean isStopped = new AtomicBoolean();
  private final Thread thread = new Thread(this::write, "writer");

  /** Read once the thread has ended. */
  private final Map<String, String> acknowledged = new HashMap<>();

  private int refused;

  /** Begins to write. The list may change meanwhile if any thread may look through it then. */
  KeyWriter(List<MemberProcess> members) {
    this.members = members;
    thread.setDaemon(true);
    thread.start();
  }

  private void write() {
    for (int i = 0; i < WRITES_MAX && !isStopped.get(); i++) {
      List<MemberProcess> now = List.copyOf(members);
      MemberProcess member = now.get(i % now.size());
      String key = PREFIX + i;
      String value = "value " + i;
      if (member.isRunning()) {
        try {
          Keys.put(member, key, value);
          acknowledged.put(key, value);
        } catch (StatusRuntimeException e) {
          refused++;
        }
      }
    }
  }

  /** Writes no more, and returns how much was written. */
  int stop() throws InterruptedException {
    isStopped.set(true);
    thread.join();
    System.out.printf("writes acknowledged: %d, not: %d%n", acknowledged.size(), refused);
    return acknowledged.size();
  }

  /** Fails unless a member has every key that was acknowledged. */
  void assertAllAreIn(MemberProcess member) {
    Map<String, String> written = new HashMap<>();
    Keys.withPrefix(member, PREFIX)
        .forEach(kv -> written.put(kv.getKey().toStringUtf8(), kv.getValue().toStringUtf8()));
    assertThat(written).containsAllEntriesOf(acknowledged);
  }

  @Override
  public void close() {
    isStopped.set(true);
  }
}
