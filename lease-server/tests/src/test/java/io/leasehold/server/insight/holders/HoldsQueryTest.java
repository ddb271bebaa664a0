package io.leasehold.server.insight.holders;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.v1.HoldKind;
import io.leasehold.api.v1.HoldsRequest;
import io.leasehold.api.v1.HoldsResponse;
import io.leasehold.api.v1.PartitionsRequest;
import io.leasehold.core.auth.AuthState;
import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyView.Visitor;
import io.leasehold.core.key.LockKey;
import io.leasehold.core.key.MemoryKeyStore;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.core.lease.Holder;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.server.auth.AccessChecker;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.fake.FakeKeyReadTransaction;
import io.leasehold.server.fake.KeyCalls;
import io.leasehold.server.fake.LeaseCalls;
import io.leasehold.server.fake.TestCluster;
import io.leasehold.server.fake.Users;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that pages of names are complete and in order, and counts the rows that they read. */
final class HoldsQueryTest {
  private static final int PAGE = 10;

  @AutoClose private final TestCluster cluster = TestCluster.start("n1");
  private final MemoryKeyStore keys = new MemoryKeyStore();
  private long rows;

  /** Both clocks of the member. */
  private long millis = 1;

  private final ReplicatedState replica = cluster.replica("n1");
  private final NameCountCache counts = new NameCountCache(replica, () -> millis * 1_000_000);
  private final HoldsQuery lister = new HoldsQuery(replica, counts, () -> millis);
  private final Visibility all =
      new Visibility(
          new AccessChecker(() -> AuthState.INITIAL, replica.leases()), Caller.current());

  /** Counts the rows that are read. */
  private final class CountingView extends FakeKeyReadTransaction {
    CountingView() {
      super(keys);
    }

    private <T> Visitor<T> counting(Visitor<T> visitor) {
      return item -> {
        rows++;
        return visitor.visit(item);
      };
    }

    @Override
    public void forEach(KeyBounds range, long revision, Visitor<VersionedKeyValue> visitor) {
      keys.forEachWithoutValue(range, revision, counting(visitor));
    }

    @Override
    public void forEachAttachment(long leaseId, Visitor<Attachment> visitor) {
      keys.forEachAttachment(leaseId, counting(visitor));
    }

    @Override
    public Attachment attachment(long leaseId, ByteArray key) {
      rows++;
      return keys.attachment(leaseId, key);
    }
  }

  private void put(String key, long leaseId) {
    long revision = keys.revision() + 1;
    VersionedKeyValue now =
        new VersionedKeyValue(ByteArray.utf8(key), ByteArray.EMPTY, revision, revision, 1, leaseId);
    keys.write(revision, List.of(new KeyEvent.Put(now)));
    if (leaseId != 0) {
      keys.attach(leaseId, Attachment.of(now, millis));
    }
  }

  /** Returns the number of holds of each name, in the order of the pages. */
  private Map<String, Integer> listAll(HoldsRequest.Builder request) {
    Map<String, Integer> found = new LinkedHashMap<>();
    Set<String> seen = new HashSet<>();
    rows = 0;
    HoldsResponse.Builder page;
    do {
      page = lister.list(new CountingView(), all, request.build());
      for (HoldsResponse.Group group : page.getGroupsList()) {
        assertThat(seen.add(group.getName().toStringUtf8() + " " + group.getKind())).isTrue();
        found.merge(group.getName().toStringUtf8(), group.getCount(), Integer::sum);
        request.setAfter(group.getName());
      }
    } while (page.getMore());
    return found;
  }

  /** Sends the requests of the console's first page that read keys. */
  private HoldsResponse firstPage(Visibility visibility) {
    new PartitionsQuery(replica, new CountingView(), visibility)
        .answer(PartitionsRequest.newBuilder().setFromCount(true).build(), counts);
    HoldsRequest request =
        HoldsRequest.newBuilder()
            .setOrder(HoldsRequest.Order.BY_WAITERS)
            .setLimit(50)
            .setWithTotals(true)
            .setWithoutPartitions(true)
            .setWithAcquired(true)
            .build();
    return lister.list(new CountingView(), visibility, request).build();
  }

  private static List<String> names(List<HoldsResponse.Group> groups) {
    return groups.stream().map(group -> group.getName().toStringUtf8()).toList();
  }

  @Test
  void aLongWaitIsFoundBehindLocksWithMoreWaiters() {
    for (int reader = 0; reader < NameGroup.LISTED_MAX + 1; reader++) {
      put("doc/read/a-" + reader, 0xa);
    }
    millis = 2;
    put("doc/write/b-0", 0xb);
    millis = 3;
    put("stuck/a", 0xa);
    put("stuck/b", 0xb);
    put("blocked/status", 0);
    millis = 4;
    put("blocked/a", 0xa);
    millis += HoldsQuery.LONG_WAIT_MILLIS + 1;
    for (int i = 0; i < 55; i++) {
      for (long leaseId = 0xa; leaseId <= 0xc; leaseId++) {
        put("busy-%d/%x".formatted(i, leaseId), leaseId);
      }
    }
    HoldsResponse page = firstPage(all);
    assertThat(names(page.getGroupsList())).doesNotContain("stuck");
    assertThat(names(page.getLongWaitsList())).containsExactly("doc", "stuck", "blocked");
    assertThat(page.getLongWaits(0).getWaitingSinceMillis()).isEqualTo(2);
  }

  /** Returns the rows that a page reads which stays open for 16 seconds. */
  private long rowsOfOpenPage(int locks) {
    rows = 0;
    millis += 1_000_000;
    for (int refresh = 0; refresh < 8; refresh++) {
      assertThat(firstPage(all).getTotals(0).getNames()).isEqualTo(locks);
      millis += 2000;
    }
    return rows;
  }

  @Test
  void anOpenFirstPageReadsNoMoreForMoreLocks() {
    lock(0, 4000, 0);
    long few = rowsOfOpenPage(4000);
    lock(4000, 16_000, 0);
    assertThat(rowsOfOpenPage(16_000)).isLessThanOrEqualTo(few);
  }

  @Test
  void aSharedCountSaysItsAgeAndItsLocksAreReadAgain() {
    lock(0, 3000, 0);
    put("stuck/a", 0xa);
    put("stuck/b", 0xb);
    millis += HoldsQuery.LONG_WAIT_MILLIS;
    assertThat(firstPage(all).getLongWaitsList()).isEmpty();

    millis += 1000;
    put("stuck/c", 0xc);
    put("z-new/a", 0xa);
    rows = 0;
    HoldsResponse page = firstPage(all);
    assertThat(rows).isLessThan(500);
    assertThat(page.getCountAgeMillis()).isEqualTo(1000);
    assertThat(page.getTotals(0).getNames()).isEqualTo(3001);
    assertThat(page.getLongWaits(0).getWaiting()).isEqualTo(2);
    assertThat(names(page.getGroupsList())).startsWith("stuck", "jobs/0000");
  }

  @Test
  void aPageIsNotEmptyAfterAllCountedLocksHaveEnded() {
    lock(0, 3000, 0);
    firstPage(all);
    keys.deleteAttached(keys.revision() + 1, 0xa);
    put("new/b", 0xb);
    assertThat(names(firstPage(all).getGroupsList())).containsExactly("new");
  }

  @Test
  void aCountIsNotSharedWithAUserThatMayReadLess() {
    lock(0, 3000, 0);
    assertThat(firstPage(all).getTotalsList()).hasSize(1);
    new Users(cluster).enable();
    Visibility stranger =
        new Visibility(new AccessChecker(replica::auth, replica.leases()), Caller.current());
    assertThat(firstPage(stranger).getTotalsList()).isEmpty();
  }

  @Test
  void aKindIsFoundBehindManyLocksOfOtherKinds() {
    lock(0, 100, 0);
    put("pool/a", 0xa);
    put("pool/b-1", 0xb);
    assertThat(listAll(HoldsRequest.newBuilder().setLimit(1).setKind(HoldKind.SEMAPHORE)))
        .containsExactly(Map.entry("pool", 2));
  }

  private void lock(int from, int to, int plainKeysEach) {
    for (int i = from; i < to; i++) {
      put("jobs/%04d/a".formatted(i), 0xa);
      for (int plain = 0; plain < plainKeysEach; plain++) {
        put("jobs/%04d/data/%d".formatted(i, plain), 0);
      }
    }
  }

  private long rowsToList(int locks) {
    assertThat(listAll(HoldsRequest.newBuilder().setLimit(PAGE).setKind(HoldKind.LOCK)))
        .hasSize(locks);
    return rows;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 8})
  void rowsGrowLinearlyWithTheLocks(int plainKeysEach) {
    lock(0, 300, plainKeysEach);
    long few = rowsToList(300);
    lock(300, 3000, plainKeysEach);
    // Budgets grow in steps, so the ratio is not exactly ten. Reading all keys for each page makes
    // it 100.
    assertThat(rowsToList(3000)).isLessThan(12 * few);
  }

  @Test
  void laterPagesShareOneReadOfTheEventLog() {
    ReplicatedState real = cluster.replica("n1");
    AtomicInteger reads = new AtomicInteger();
    // Returns one entry at a time, so that each one that is read counts.
    InvocationHandler oneByOne =
        (proxy, method, arguments) -> {
          reads.incrementAndGet();
          return real.eventsBefore((Long) arguments[0], Integer.MAX_VALUE).stream()
              .limit(1)
              .toList();
        };
    EndedKeys past =
        new EndedKeys(
            (ReplicatedState)
                Proxy.newProxyInstance(
                    ReplicatedState.class.getClassLoader(),
                    new Class<?>[] {ReplicatedState.class},
                    oneByOne));
    int locks = 50;
    for (int i = 1; i <= locks; i++) {
      holdAndEnd(i);
    }
    for (int i = 1; i <= locks; i++) {
      assertThat(succession(past, i, Long.MAX_VALUE)).isPositive();
    }
    assertThat(reads).hasValueLessThan(3 * locks);
    assertThat(succession(past, 1, 1)).as("the end of a later waiter").isZero();
    holdAndEnd(locks + 1);
    assertThat(succession(past, locks + 1, Long.MAX_VALUE))
        .as("an end after the read")
        .isPositive();
  }

  private void holdAndEnd(long id) {
    LeaseGrpc.LeaseBlockingStub leases = cluster.leases("n1");
    LeaseCalls.grant(leases, id, 60);
    KVGrpc.newBlockingStub(leases.getChannel())
        .put(KeyCalls.putRequest("lock%d/%x".formatted(id, id), "").setLease(id).build());
    LeaseCalls.revoke(leases, id);
  }

  private static long succession(EndedKeys past, long id, long token) {
    ByteArray name = ByteArray.utf8("lock" + id);
    LeasedKey holder =
        new LeasedKey(
            1, Holder.UNKNOWN, new Attachment(name.plus("/1"), token, 1, ByteArray.EMPTY));
    return past.olderEnds(Map.of(name, holder), WaitRule.ONE_QUEUE, true)
        .getOrDefault(name, Map.of())
        .getOrDefault(LockKey.Kind.EXCLUSIVE, 0L);
  }

  @Test
  void aFilterByNameReadsNoRecordsOfOtherNames() {
    lock(0, 1000, 0);
    assertThat(listAll(HoldsRequest.newBuilder().setContains("0777"))).hasSize(1);
    assertThat(rows).isLessThan(1100);
  }

  @Test
  void keysWithoutLeasesAreNotAllRead() {
    lock(0, 5, 2000);
    assertThat(rowsToList(5)).isLessThan(200);
  }

  /**
   * Names sort differently from their keys: a-b/1 comes before a/1, and a/b/1 among a/1 and a/c.
   */
  @Test
  void everyNameIsListedOnceAndInOrder() {
    Random random = new Random(1);
    Map<String, Integer> expected = new TreeMap<>();
    for (long leaseId = 1; leaseId <= 600; leaseId++) {
      StringBuilder name = new StringBuilder("a");
      random.ints(random.nextInt(5), 0, 5).forEach(i -> name.append("-./1a".charAt(i)));
      String[] layouts = {"/%x", "/read/%x-1", "/write/%x-1", "/instance%x"};
      put(name + layouts[random.nextInt(layouts.length)].formatted(leaseId), leaseId);
      put(name + "/plain" + leaseId, 0);
      expected.merge(name.toString(), 1, Integer::sum);
    }
    for (int limit : List.of(1, 2, 7, 1000)) {
      assertThat(listAll(HoldsRequest.newBuilder().setLimit(limit)))
          .containsExactlyEntriesOf(expected);
    }
  }
}
