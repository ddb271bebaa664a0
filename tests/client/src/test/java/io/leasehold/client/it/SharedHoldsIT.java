package io.leasehold.client.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.DistributedReadWriteLock;
import io.leasehold.client.DistributedSemaphore;
import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests read-write locks and semaphores through the client. */
@Tag("tools")
final class SharedHoldsIT extends WithClient {
  private static final Duration TTL = Duration.ofSeconds(5);
  private static final Duration NOW = Duration.ZERO;

  private static <T> Future<T> start(Callable<T> task) {
    FutureTask<T> result = new FutureTask<>(task);
    Thread thread = new Thread(result);
    thread.setDaemon(true);
    thread.start();
    return result;
  }

  @Test
  void readersShareAndWritersExclude() throws Exception {
    try (Session one = client.openSession(TTL);
        Session two = client.openSession(TTL)) {
      DistributedReadWriteLock mine = one.readWriteLock("rw/share");
      DistributedReadWriteLock theirs = two.readWriteLock("rw/share");
      Hold first = mine.read();
      Hold second = theirs.read();
      assertThat(theirs.tryWrite(NOW)).isEmpty();
      Future<Hold> writing = start(theirs::write);
      awaitQueue("rw/share/", 3);
      // A reader that comes later does not overtake the writer.
      assertThat(mine.tryRead(Duration.ofMillis(200))).isEmpty();
      first.close();
      second.close();
      Hold writer = writing.get(20, TimeUnit.SECONDS);
      assertThat(writer.fencingToken()).isGreaterThan(second.fencingToken());
      assertThat(mine.tryRead(NOW)).isEmpty();
      writer.close();
      try (Hold last = mine.tryWrite(SOON).orElseThrow()) {
        assertThat(last.isHeld()).isTrue();
      }
    }
  }

  @Test
  void writersExcludeAllOtherHolders() throws Exception {
    List<String> holders = new CopyOnWriteArrayList<>();
    List<Future<Void>> all = new ArrayList<>();
    try (Session one = client.openSession(TTL);
        Session two = client.openSession(TTL)) {
      for (int i = 0; i < 6; i++) {
        DistributedReadWriteLock lock = (i % 2 == 0 ? one : two).readWriteLock("rw/meet");
        String role = i < 2 ? "writer" : "reader";
        all.add(start(() -> holdRepeatedly(lock, role, holders)));
      }
      for (Future<Void> each : all) {
        each.get(60, TimeUnit.SECONDS);
      }
    }
  }

  private Void holdRepeatedly(DistributedReadWriteLock lock, String role, List<String> holders)
      throws InterruptedException {
    for (int round = 0; round < 10; round++) {
      try (Hold hold = role.equals("writer") ? lock.write() : lock.read()) {
        holders.add(role);
        // A write takes as long as an acquire, so a wrongly admitted holder would meet this one.
        client.keys().put("rw/work", Long.toString(hold.fencingToken()));
        List<String> present = List.copyOf(holders);
        holders.remove(role);
        if (present.contains("writer")) {
          assertThat(present).containsExactly("writer");
        }
      }
    }
    return null;
  }

  @Test
  void semaphoreLimitsPermitsAndGrantsThemInOrder() throws Exception {
    try (Session one = client.openSession(TTL);
        Session two = client.openSession(TTL)) {
      DistributedSemaphore mine = one.semaphore("s/two", 2);
      DistributedSemaphore theirs = two.semaphore("s/two", 2);
      Hold first = mine.acquire();
      Hold second = theirs.acquire();
      assertThat(mine.tryAcquire(NOW)).isEmpty();
      assertThat(mine.tryAcquire(Duration.ofMillis(200))).isEmpty();
      Future<Hold> third = start(mine::acquire);
      awaitQueue("s/two/", 3);
      Future<Hold> fourth = start(theirs::acquire);
      awaitQueue("s/two/", 4);
      second.close();
      assertThat(third.get(20, TimeUnit.SECONDS).isHeld()).isTrue();
      assertThat(fourth).isNotDone();
      first.close();
      assertThat(fourth.get(20, TimeUnit.SECONDS).fencingToken())
          .isGreaterThan(third.get().fencingToken());
    }
  }

  @Test
  void thePermitOfAClientThatIsGonePassesOn() throws Exception {
    LeaseClient doomed = LeaseClient.connect(cluster.endpoints());
    Session dying = doomed.openSession(Duration.ofSeconds(2));
    Hold held = dying.semaphore("s/gone", 1).acquire();
    try (Session heir = client.openSession(TTL)) {
      assertThat(heir.semaphore("s/gone", 1).tryAcquire(NOW)).isEmpty();
      doomed.close();
      assertThat(held.isHeld()).isFalse();
      assertThat(heir.semaphore("s/gone", 1).tryAcquire(SOON)).isPresent();
    }
  }
}
