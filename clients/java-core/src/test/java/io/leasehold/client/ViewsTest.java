package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.sim.Request.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests service and leader views against a fake cluster. */
@Timeout(60)
final class ViewsTest {
  private static final ServiceInstance ONE = new ServiceInstance("web", "1", "a");
  private static final ServiceInstance TWO = new ServiceInstance("web", "2", "b");

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster();
  private final ServiceRegistry registry =
      new ServiceRegistry(key -> cluster.context, Bytes.of("services/"));
  private final List<List<ServiceInstance>> heard = new CopyOnWriteArrayList<>();

  private ServiceView view() {
    ServiceView view = registry.discover("web", heard::add);
    // The first report has the instances of the moment at which it runs, so it must precede the
    // test's changes.
    cluster.settle();
    return view;
  }

  @Test
  void viewReportsEachChangeOfItsOwnServiceOnce() {
    cluster.member.put("services/web/1", "a");
    ServiceView view = view();
    assertThat(view.instances()).containsExactly(ONE);
    cluster.member.put("services/web/2", "b");
    cluster.member.put("services/web/2", "b");
    cluster.member.put("services/webs/3", "c");
    cluster.member.delete("services/web/1");
    cluster.settle();
    assertThat(view.instances()).containsExactly(TWO);
    assertThat(heard).containsExactly(List.of(ONE), List.of(ONE, TWO), List.of(TWO));
    view.close();
    cluster.member.put("services/web/1", "a");
    cluster.settle();
    assertThat(view.instances()).containsExactly(TWO);
    assertThat(cluster.watchCount()).isZero();
  }

  @Test
  void changesBetweenTheReadAndTheWatchAreSeen() {
    cluster.after(Kind.READ, () -> cluster.member.put("services/web/1", "a"));
    ServiceView view = view();
    cluster.settle();
    assertThat(view.instances()).containsExactly(ONE);
  }

  @Test
  void aViewReloadsAfterUnseenChangesAreCompacted() {
    cluster.member.put("services/web/1", "a");
    ServiceView view = view();
    cluster.settle();
    cluster.member.suspend(true);
    cluster.member.delete("services/web/1");
    cluster.member.put("services/web/2", "b");
    cluster.member.put("elsewhere", "x");
    cluster.member.compact();
    cluster.member.suspend(false);
    cluster.settle();
    assertThat(view.instances()).containsExactly(TWO);
    assertThat(cluster.watchCount()).isEqualTo(1);
    cluster.member.delete("services/web/2");
    cluster.settle();
    assertThat(view.instances()).isEmpty();
    assertThat(heard).containsExactly(List.of(ONE), List.of(TWO), List.of());
  }

  @Test
  void aViewKeepsItsLastStateUntilItCanReload() {
    cluster.member.put("services/web/1", "a");
    ServiceView view = view();
    cluster.settle();
    cluster.member.suspend(true);
    cluster.member.delete("services/web/1");
    cluster.member.put("elsewhere", "x");
    cluster.member.compact();
    cluster.fallSilent();
    cluster.member.suspend(false);
    cluster.pass(SimulatedCluster.REQUEST_TIMEOUT);
    assertThat(view.instances()).containsExactly(ONE);
    cluster.pass(Duration.ofSeconds(1));
    assertThat(cluster.asked(Kind.READ))
        .as("the first, four attempts, and a new call")
        .isEqualTo(6);
    cluster.speak();
    cluster.settle();
    assertThat(view.instances()).isEmpty();
  }

  @Test
  void aViewClosedWhileReloadingStopsWatching() {
    ServiceView view = view();
    cluster.settle();
    cluster.member.suspend(true);
    cluster.member.put("services/web/1", "a");
    cluster.member.put("elsewhere", "x");
    cluster.member.compact();
    cluster.fallSilent();
    cluster.member.suspend(false);
    cluster.settle();
    view.close();
    cluster.speak();
    cluster.settle();
    assertThat(cluster.watchCount()).isZero();
    assertThat(view.instances()).isEmpty();
  }

  @Test
  void closingAViewDoesNotWaitForItsListener() throws Exception {
    CountDownLatch busy = new CountDownLatch(1);
    CountDownLatch end = new CountDownLatch(1);
    ServiceView view =
        registry.discover(
            "web",
            instances -> {
              if (!instances.isEmpty()) {
                busy.countDown();
                boolean unused = BackgroundCall.await(end, Duration.ofSeconds(60));
              }
            });
    cluster.member.put("services/web/1", "a");
    busy.await();
    assertThat(BackgroundCall.run(view::close).get()).isTrue();
    end.countDown();
  }

  @Test
  void theLeaderIsTheOldestCandidate() {
    List<Optional<Leader>> observed = new CopyOnWriteArrayList<>();
    LeaderView view = LeaderView.start(cluster.context.observableKeys(), "e", observed::add);
    assertThat(view.leader()).isEmpty();
    String first = cluster.member.joinByRecipe("e", "first");
    String second = cluster.member.joinByRecipe("e", "second");
    cluster.settle();
    long token = cluster.entry(first).orElseThrow().createRevision();
    assertThat(view.leader()).contains(new Leader("first", token));
    cluster.member.delete(first);
    cluster.settle();
    assertThat(view.leader()).map(Leader::value).contains("second");
    cluster.member.delete(second);
    cluster.settle();
    assertThat(observed)
        .extracting(one -> one.map(Leader::value))
        .containsExactly(Optional.of("first"), Optional.of("second"), Optional.empty());
    view.close();
  }

  @Test
  void aCacheHasTheKeysOfItsPrefix() {
    cluster.member.put("config/a", "1");
    List<List<KeyEntry>> told = new CopyOnWriteArrayList<>();
    KeyCache cache =
        KeyCache.start(cluster.context.observableKeys(), Bytes.of("config/"), told::add);
    assertThat(cache.get(Bytes.of("config/a"))).map(KeyEntry::value).contains(Bytes.of("1"));
    // Otherwise the first notification could already include the change.
    cluster.settle();
    cluster.member.put("config/a", "2");
    cluster.member.put("elsewhere", "x");
    cluster.settle();
    assertThat(cache.entries()).extracting(entry -> entry.value().text()).containsExactly("2");
    assertThat(told).hasSize(2);
    cluster.member.delete("config/a");
    cluster.settle();
    assertThat(cache.entries()).isEmpty();
    assertThat(told.get(2)).isEmpty();
    cache.close();
  }

  @Test
  void readsShareOneReadOnlySnapshot() {
    cluster.member.put("services/web/1", "a");
    ServiceView view = view();
    KeyCache cache =
        KeyCache.start(cluster.context.observableKeys(), Bytes.of("services/"), all -> {});
    List<ServiceInstance> before = view.instances();
    assertThat(view.instances()).isSameAs(before);
    List<KeyEntry> entries = cache.entries();
    assertThat(cache.entries()).isSameAs(entries);
    assertThatThrownBy(before::clear).isInstanceOf(UnsupportedOperationException.class);

    cluster.member.put("services/web/2", "b");
    cluster.settle();
    assertThat(before).containsExactly(ONE);
    assertThat(view.instances().get(0)).isSameAs(before.get(0));
  }

  @Test
  void invalidServiceNameIsRejected() {
    assertThatThrownBy(() -> registry.discover("a/b", heard::add))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> registry.discover("", heard::add))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
