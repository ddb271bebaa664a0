package io.leasehold.server.watch;

import static io.leasehold.server.watch.WatchBench.key;
import static io.leasehold.server.watch.WatchBench.prefix;
import static io.leasehold.server.watch.WatchBench.withPrevious;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyReadTransaction;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests watchers without threads and network. */
final class WatchHubTest {
  private final WatchBench bench = new WatchBench();
  private final RecordingSink sink = new RecordingSink();
  private final WatchSubscriber stream = bench.hub.open(sink);

  private void create(WatchSpec spec) {
    stream.create(0, spec);
    bench.run();
  }

  @Test
  void createResponsesComeFirstWithIdsFromZeroAndCurrentRevision() {
    bench.put("a", "1");
    stream.create(0, WatchSpec.of(key("a"), 1));
    stream.create(0, WatchSpec.of(key("a"), 0));
    stream.create(7, WatchSpec.of(key("a"), 0));
    stream.create(0, WatchSpec.of(key("a"), 0));
    bench.run();
    assertThat(sink.take())
        .containsExactly("created 0@2", "created 1@2", "created 7@2", "created 2@2", "0@2: a=1@2");
    assertThat(sink.handled).isEqualTo(4);
  }

  @Test
  void generatedIdsSkipThoseChosenByTheClient() {
    stream.create(1, WatchSpec.of(key("a"), 0));
    stream.create(0, WatchSpec.of(key("a"), 0));
    stream.create(0, WatchSpec.of(key("a"), 0));
    bench.run();
    assertThat(sink.take()).containsExactly("created 1@1", "created 0@1", "created 2@1");
  }

  @Test
  void startZeroReceivesOnlyChangesAfterItsCreation() {
    bench.put("a", "1");
    create(WatchSpec.of(key("a"), 0));
    bench.put("a", "2");
    bench.put("b", "3");
    bench.run();
    assertThat(sink.take()).containsExactly("created 0@2", "0@3: a=2@3");
  }

  @Test
  void startZeroSkipsCommittedButUndispatchedChanges() {
    bench.put("a", "1");
    bench.hub.open(sink);
    stream.create(0, WatchSpec.of(key("a"), 0));
    bench.run();
    bench.put("a", "2");
    bench.run();
    assertThat(sink.take()).containsExactly("created 0@2", "0@3: a=2@3");
  }

  @Test
  void changesWakeTheDispatcherOnlyWhileThereAreWatchers() {
    bench.run();
    bench.put("a", "1");
    assertThat(bench.dispatcher).isEmpty();
    assertThat(bench.hub.lag()).isZero();

    create(WatchSpec.of(key("a"), 2));
    bench.put("a", "2");
    assertThat(bench.hub.lag()).isOne();
    bench.run();
    assertThat(sink.take()).containsExactly("created 0@2", "0@2: a=1@2", "0@3: a=2@3");
  }

  @Test
  void pastStartReplaysFromThatRevisionOn() {
    for (int i = 2; i <= 6; i++) {
      bench.put("a", String.valueOf(i));
    }
    bench.run();
    create(WatchSpec.of(key("a"), 4));
    bench.put("a", "7");
    bench.run();
    assertThat(sink.take()).containsExactly("created 0@6", "0@6: a=4@4 a=5@5 a=6@6", "0@7: a=7@7");
  }

  @Test
  void recentPastIsServedAtOnceWithoutReadingDisk() {
    bench.put("a", "1");
    bench.delete("a");
    bench.run();
    stream.create(0, WatchSpec.of(key("a"), 3));
    bench.dispatcher.remove().run();
    assertThat(sink.take()).containsExactly("created 0@3", "0@3: -a@3");
    assertThat(bench.readers).isEmpty();
  }

  @Test
  void revisionsEvictedFromMemoryAreReadFromDisk() {
    WatchBench small = new WatchBench(1000);
    WatchSubscriber late = small.hub.open(sink);
    for (int i = 2; i <= 100; i++) {
      small.put("a" + i % 2, String.valueOf(i));
    }
    small.run();
    late.create(0, WatchSpec.of(key("a0"), 0));
    late.create(0, WatchSpec.of(key("a1"), 2));
    small.run();
    assertThat(sink.messages.get(2).events().stream().map(RecordingSink::text))
        .containsExactlyElementsOf(
            IntStream.rangeClosed(2, 100)
                .filter(i -> i % 2 == 1)
                .mapToObj(i -> "a1=" + i + "@" + i)
                .toList());
    assertThat(sink.messages).hasSize(3);
  }

  @Test
  void futureStartReceivesNoEarlierRevisions() {
    create(WatchSpec.of(key("a"), 4));
    for (int i = 2; i <= 5; i++) {
      bench.put("a", String.valueOf(i));
    }
    bench.run();
    assertThat(sink.take()).containsExactly("created 0@1", "0@5: a=4@4 a=5@5");
  }

  @Test
  void compactedStartIsCreatedThenCanceledWithTheCompactRevision() {
    for (int i = 2; i <= 6; i++) {
      bench.put("a", String.valueOf(i));
    }
    bench.compact(5);
    create(WatchSpec.of(key("a"), 4));
    create(WatchSpec.of(key("a"), 5));
    bench.put("a", "7");
    bench.run();
    assertThat(sink.take())
        .containsExactly(
            "created 0@6",
            "compacted 0@6 below 5",
            "created 1@6",
            "1@6: a=5@5 a=6@6",
            "1@7: a=7@7");
    assertThat(bench.hub.watchers()).isEqualTo(1);
  }

  @Test
  void invalidCreateRequestsAreRejectedWithoutAWatcher() {
    stream.create(5, WatchSpec.of(key("a"), -1));
    stream.create(5, WatchSpec.of(key("a"), 0));
    stream.create(5, WatchSpec.of(key("b"), 0));
    stream.create(0, WatchSpec.of(new KeyBounds(ByteArray.utf8("b"), ByteArray.utf8("a")), 0));
    stream.create(0, WatchSpec.of(new KeyBounds(ByteArray.utf8("b"), ByteArray.utf8("b")), 0));
    bench.run();
    assertThat(sink.take())
        .containsExactly(
            "refused -1@1 NEGATIVE_START",
            "created 5@1",
            "refused -1@1 DUPLICATE_ID",
            "refused -1@1 EMPTY_RANGE",
            "refused -1@1 EMPTY_RANGE");
    assertThat(bench.hub.watchers()).isEqualTo(1);
  }

  @Test
  void cancelIsAnsweredOnceAndNothingFollows() {
    create(WatchSpec.of(key("a"), 0));
    stream.cancel(0);
    stream.cancel(0);
    stream.cancel(404);
    bench.put("a", "1");
    bench.run();
    assertThat(sink.take()).containsExactly("created 0@1", "canceled 0@2");
    assertThat(sink.handled).isEqualTo(4);
    assertThat(bench.hub.watchers()).isZero();
  }

  @Test
  void cancelDuringADiskReadEndsTheWatcher() {
    bench.put("a", "1");
    bench.run();
    stream.create(0, withPrevious(key("a"), 2));
    bench.dispatch();
    assertThat(bench.readers).hasSize(1);
    stream.cancel(0);
    bench.run();
    assertThat(sink.take()).containsExactly("created 0@2", "canceled 0@2");
    assertThat(bench.hub.slowWatchers()).isZero();
  }

  @Test
  void queuedWatchersAreServedWhenEarlierOnesAreCanceled() {
    bench.put("a", "1");
    bench.run();
    for (int i = 0; i <= WatchHub.SERVED_PER_STREAM_MAX; i++) {
      stream.create(0, withPrevious(key("a"), 2));
    }
    bench.dispatch();
    for (int i = 0; i < WatchHub.SERVED_PER_STREAM_MAX; i++) {
      stream.cancel(i);
    }
    sink.take();
    bench.run();
    assertThat(sink.take()).contains(WatchHub.SERVED_PER_STREAM_MAX + "@2: a=1@2");
    assertThat(bench.hub.slowWatchers()).isZero();
  }

  @Test
  void watcherBehindManyThatEndedInTheQueueIsServed() {
    bench.put("a", "1");
    bench.run();
    stream.create(0, withPrevious(key("a"), 2));
    bench.dispatch();
    assertThat(bench.readers).hasSize(1);
    for (int i = 0; i < 20; i++) {
      WatchSubscriber gone = bench.hub.open(new RecordingSink());
      for (int j = 0; j < WatchHub.SERVED_PER_STREAM_MAX; j++) {
        gone.create(0, withPrevious(key("a"), 2));
      }
      bench.dispatch();
      gone.close();
    }
    RecordingSink last = new RecordingSink();
    bench.hub.open(last).create(0, withPrevious(key("a"), 2));
    bench.run();
    assertThat(last.take()).containsExactly("created 0@2", "0@2: a=1@2");
  }

  @Test
  void eventsOfARevisionComeTogetherAndInOrder() {
    create(WatchSpec.of(prefix("k"), 0));
    bench.changed(bench.keys.put(9, "v", "k1", "k2", "other", "k3"));
    bench.delete("k1", "k2", "k3");
    bench.dispatcher.remove().run();
    assertThat(sink.take())
        .containsExactly("created 0@1", "0@3: k1=v@2 k2=v@2 k3=v@2 -k1@3 -k2@3 -k3@3");
  }

  @Test
  void largeBacklogIsCutBetweenRevisionsOnly() {
    String value = "x".repeat(50_000);
    for (int i = 0; i < 20; i++) {
      bench.changed(bench.keys.put(0, value, "k1", "k2"));
    }
    bench.run();
    create(WatchSpec.of(prefix("k"), 2));
    long last = 0;
    assertThat(sink.messages).hasSizeGreaterThan(5);
    for (RecordingSink.Message message : sink.messages.subList(1, sink.messages.size())) {
      long first = message.events().get(0).getKv().getModRevision();
      assertThat(first).isEqualTo(last + (last == 0 ? 2 : 1));
      last = message.revision();
      assertThat(message.events()).hasSize((int) (last - first + 1) * 2);
    }
    assertThat(last).isEqualTo(21);
  }

  @Test
  void filteredEventsSendNothing() {
    stream.create(0, new WatchSpec(key("a"), 0, false, true, false, false, false));
    stream.create(0, new WatchSpec(key("a"), 0, true, false, false, false, false));
    stream.create(0, new WatchSpec(key("a"), 0, false, false, false, false, false));
    bench.run();
    sink.take();
    bench.put("a", "1");
    bench.run();
    assertThat(sink.take()).containsExactly("1@2: a=1@2");
    bench.delete("a");
    bench.run();
    assertThat(sink.take()).containsExactly("0@3: -a@3");
  }

  @Test
  void prevKvIsSentUnlessTheKeyIsNewOrItsHistoryCompacted() {
    create(withPrevious(key("a"), 0));
    bench.put("a", "1");
    bench.put("a", "2");
    bench.delete("a");
    bench.put("a", "3");
    bench.run();
    assertThat(sink.take()).containsExactly("created 0@1", "0@5: a=1@2 a=2@3(1) -a@4(2) a=3@5");
    bench.put("a", "4");
    bench.put("a", "5");
    bench.compact(6);
    bench.run();
    assertThat(sink.take()).containsExactly("0@7: a=4@6 a=5@7(4)");
  }

  @Test
  void deletedKeyHasNameAndRevisionOnly() {
    create(WatchSpec.of(key("a"), 0));
    bench.changed(bench.keys.put(77, "v", "a"));
    bench.delete("a");
    bench.run();
    var kv = sink.messages.get(1).events().get(1).getKv();
    assertThat(kv)
        .isEqualTo(
            io.leasehold.api.mvccpb.KeyValue.newBuilder()
                .setKey(kv.getKey())
                .setModRevision(3)
                .build());
  }

  @Test
  void prevKvOfADeleteEventCarriesTheLease() {
    bench.changed(bench.keys.put(77, "v", "a"));
    create(withPrevious(key("a"), 0));
    bench.delete("a");
    bench.run();
    var event = sink.messages.get(1).events().get(0);
    assertThat(event.getPrevKv().getLease()).isEqualTo(77);
    assertThat(event.getPrevKv().getValue().toStringUtf8()).isEqualTo("v");
  }

  @Test
  void progressIsSentOnceAllWatchersAreSynced() {
    stream.requestProgress();
    bench.run();
    assertThat(sink.take()).isEmpty();
    bench.put("a", "1");
    stream.create(0, withPrevious(key("a"), 1));
    stream.create(0, WatchSpec.of(key("b"), 0));
    stream.requestProgress();
    bench.dispatch();
    assertThat(sink.take()).containsExactly("created 0@2", "created 1@2");
    bench.run();
    assertThat(sink.take()).containsExactly("0@2: a=1@2", "progress -1@2");
    assertThat(sink.handled).isEqualTo(4);
  }

  @Test
  void progressIsNeverOlderThanTheRequest() {
    create(WatchSpec.of(key("a"), 0));
    sink.take();
    var applied = bench.keys.put(0, "1", "a");
    stream.requestProgress();
    bench.run();
    assertThat(sink.take()).isEmpty();
    bench.changed(applied);
    bench.run();
    assertThat(sink.take()).containsExactly("0@2: a=1@2", "progress -1@2");
  }

  @Test
  void progressWaitsUntilAFutureRevisionWatcherIsCanceled() {
    create(WatchSpec.of(key("a"), 100));
    create(WatchSpec.of(key("a"), 0));
    sink.take();
    stream.requestProgress();
    bench.run();
    assertThat(sink.take()).isEmpty();
    stream.cancel(0);
    bench.run();
    assertThat(sink.take()).containsExactly("canceled 0@1", "progress -1@1");
  }

  @Test
  void idleWatchersReceiveProgressIfRequested() {
    // Without any watcher, the first change below would count as dispatched at once.
    bench.hub.open(new RecordingSink()).create(0, WatchSpec.of(key("other"), 0));
    bench.run();
    stream.create(0, new WatchSpec(key("a"), 0, true, true, false, true, false));
    stream.create(0, WatchSpec.of(key("b"), 0));
    bench.put("b", "1");
    stream.progressDue();
    bench.run();
    assertThat(sink.take()).containsExactly("created 0@2", "created 1@2");
    stream.progressDue();
    bench.run();
    assertThat(sink.take()).containsExactly("progress 0@2");
    bench.put("a", "1");
    bench.run();
    stream.progressDue();
    bench.run();
    assertThat(sink.take()).containsExactly("0@3: a=1@3");
    stream.progressDue();
    bench.run();
    assertThat(sink.take()).containsExactly("progress 0@3");
  }

  @Test
  void deletionBetweenReadAndWatchIsDelivered() {
    bench.put("lock/1", "");
    bench.run();
    long headerRevision = bench.keys.revision();
    bench.delete("lock/1");
    create(WatchSpec.of(key("lock/1"), headerRevision));
    assertThat(sink.take()).containsExactly("created 0@3", "0@3: lock/1=@2 -lock/1@3");
  }

  @Test
  void newWatcherResumesWhereAClosedOneStopped() {
    create(WatchSpec.of(key("a"), 0));
    bench.put("a", "1");
    bench.run();
    stream.close();
    bench.put("a", "2");
    bench.run();
    assertThat(sink.take()).containsExactly("created 0@1", "0@2: a=1@2");
    RecordingSink again = new RecordingSink();
    bench.hub.open(again).create(0, WatchSpec.of(key("a"), 3));
    bench.put("a", "3");
    bench.run();
    assertThat(again.messages.stream().flatMap(message -> message.events().stream()))
        .extracting(RecordingSink::text)
        .containsExactly("a=2@3", "a=3@4");
    assertThat(bench.hub.watchers()).isEqualTo(1);
  }

  @Test
  void watcherThatDoesNotReadKeepsNothingAndGoesOnWhereItStopped() {
    create(WatchSpec.of(prefix(""), 0));
    RecordingSink other = new RecordingSink();
    bench.hub.open(other).create(0, WatchSpec.of(prefix(""), 0));
    bench.run();
    sink.room = 1;
    for (int i = 2; i <= 5; i++) {
      bench.put("a", String.valueOf(i));
      bench.run();
    }
    assertThat(sink.take()).containsExactly("created 0@1", "0@2: a=2@2");
    assertThat(other.take()).hasSize(5);
    assertThat(bench.hub.slowWatchers()).isEqualTo(1);
    sink.room = 10;
    stream.ready();
    bench.run();
    assertThat(sink.take()).containsExactly("0@5: a=3@3 a=4@4 a=5@5");
    assertThat(bench.hub.slowWatchers()).isZero();
    assertThat(bench.hub.eventsSent()).isEqualTo(8);
  }

  @Test
  void watcherThatDoesNotReadIsCanceledWhenItsHistoryIsGone() {
    WatchBench small = new WatchBench(300);
    WatchSubscriber slow = small.hub.open(sink);
    slow.create(0, WatchSpec.of(key("a"), 0));
    small.run();
    sink.room = 0;
    for (int i = 2; i <= 9; i++) {
      small.put("a", String.valueOf(i));
    }
    small.run();
    small.compact(6);
    sink.room = 10;
    slow.ready();
    small.run();
    assertThat(sink.take()).containsExactly("created 0@1", "compacted 0@9 below 6");
    assertThat(small.hub.watchers()).isZero();
  }

  @Test
  void changesThatFellOutOfMemoryBeforeTheyWereDispatchedAreReadFromDisk() {
    WatchBench small = new WatchBench(500);
    WatchSubscriber subscriber = small.hub.open(sink);
    subscriber.create(0, WatchSpec.of(prefix(""), 0));
    subscriber.create(0, WatchSpec.of(key("a"), 12));
    small.run();
    sink.take();
    for (int i = 2; i <= 20; i++) {
      small.put("a", String.valueOf(i));
    }
    assertThat(small.hub.lag()).isEqualTo(19);
    small.run();
    assertThat(small.hub.lag()).isZero();
    for (long id = 0; id <= 1; id++) {
      long watchId = id;
      assertThat(
              sink.messages.stream()
                  .filter(message -> message.watchId() == watchId)
                  .flatMap(message -> message.events().stream())
                  .map(event -> event.getKv().getModRevision()))
          .containsExactlyElementsOf(
              IntStream.rangeClosed(id == 0 ? 2 : 12, 20).mapToObj(i -> (long) i).toList());
    }
  }

  @Test
  void keysNotListedByARevokeAreReadBeforeLaterChanges() {
    create(WatchSpec.of(prefix(""), 0));
    create(withPrevious(key("b"), 0));
    bench.put("a", "1");
    bench.put("b", "2");
    bench.run();
    sink.take();
    bench.deleteUnnamed("a", "b");
    bench.put("a", "5");
    bench.deleteUnnamed("a");
    bench.put("b", "7");
    bench.dispatch();
    assertThat(sink.take()).isEmpty();
    assertThat(bench.hub.slowWatchers()).isZero();
    bench.run();
    assertThat(sink.take())
        .containsExactlyInAnyOrder(
            "0@5: -a@4 -b@4 a=5@5", "0@7: -a@6 b=7@7", "1@4: -b@4(2)", "1@7: b=7@7");
    assertThat(bench.hub.slowWatchers()).isZero();
  }

  @Test
  void withoutWatchersTheEndOfALeaseIsNotRead() {
    bench.put("a", "1");
    bench.deleteUnnamed("a");
    assertThat(bench.readers).isEmpty();
    create(WatchSpec.of(key("a"), 2));
    assertThat(sink.take()).containsExactly("created 0@3", "0@3: a=1@2 -a@3");
  }

  @Test
  void revokeTooLargeForMemoryIsReadFromDisk() {
    WatchBench small = new WatchBench(500);
    WatchSubscriber subscriber = small.hub.open(sink);
    subscriber.create(0, WatchSpec.of(key("k9"), 0));
    String[] names = IntStream.range(0, 10).mapToObj(i -> "k" + i).toArray(String[]::new);
    small.changed(small.keys.put(7, "v", names));
    small.run();
    sink.take();
    small.deleteUnnamed(names);
    small.put("k9", "again");
    small.run();
    assertThat(sink.take()).containsExactly("0@3: -k9@3", "0@4: k9=again@4");
  }

  @Test
  void compactionRightAfterARevokeCancelsNoWatcher() {
    create(WatchSpec.of(key("a"), 0));
    create(WatchSpec.of(key("other"), 0));
    bench.put("a", "1");
    bench.run();
    sink.take();
    bench.deleteUnnamed("a");
    bench.put("a", "4");
    bench.deleteUnnamed("a");
    bench.put("other", "6");
    bench.compact(6);
    assertThat(bench.hub.lag()).isEqualTo(4);
    bench.run();
    assertThat(bench.hub.lag()).isZero();
    assertThat(sink.take())
        .containsExactlyInAnyOrder("0@4: -a@3 a=4@4", "0@5: -a@5", "1@6: other=6@6");
  }

  @Test
  void watchersGoOnWhenTheEndOfALeaseCannotBeRead() {
    for (Supplier<Throwable> failure :
        List.<Supplier<Throwable>>of(
            () -> new IllegalStateException("closed"), () -> new OutOfMemoryError("once"))) {
      KeyHistory keys = new KeyHistory();
      ArrayDeque<Runnable> tasks = new ArrayDeque<>();
      boolean[] isBroken = {false};
      WatchHub hub =
          new WatchHub(
              1 << 20,
              keys::revision,
              () -> {
                if (isBroken[0]) {
                  isBroken[0] = false;
                  return failingReading(failure);
                }
                return keys.open();
              },
              tasks::add,
              tasks::add);
      RecordingSink other = new RecordingSink();
      hub.open(other).create(0, WatchSpec.of(key("b"), 0));
      keys.put(0, "v", "a");
      hub.reset(2);
      run(tasks);
      other.take();
      keys.delete("a");
      isBroken[0] = true;
      hub.deletedAttached(3, 7);
      run(tasks);
      hub.changed(4, keys.put(0, "w", "b"));
      run(tasks);
      assertThat(other.take()).containsExactly("0@4: b=w@4");
    }
  }

  private static void run(ArrayDeque<Runnable> tasks) {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  @Test
  void installedSnapshotIsReadFromDisk() {
    create(WatchSpec.of(key("a"), 0));
    bench.keys.put(0, "2", "a");
    bench.keys.put(0, "3", "a");
    bench.hub.reset(3);
    bench.run();
    bench.put("a", "4");
    bench.run();
    assertThat(sink.take()).containsExactly("created 0@1", "0@3: a=2@2 a=3@3", "0@4: a=4@4");
  }

  @Test
  void installedSnapshotWithoutTheHistoryCancels() {
    create(WatchSpec.of(key("a"), 0));
    bench.keys.put(0, "2", "a");
    bench.keys.put(0, "3", "a");
    bench.keys.compact(3);
    bench.hub.reset(3);
    bench.run();
    assertThat(sink.take()).containsExactly("created 0@1", "compacted 0@3 below 3");
  }

  @Test
  void streamIsFailedWhenHistoryCannotBeReadAndOthersGoOn() {
    KeyHistory keys = new KeyHistory();
    ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    boolean[] isBroken = {false};
    WatchHub hub =
        new WatchHub(
            1 << 20,
            keys::revision,
            () -> {
              if (isBroken[0]) {
                throw new IllegalStateException("closed");
              }
              return keys.open();
            },
            tasks::add,
            tasks::add);
    RecordingSink other = new RecordingSink();
    hub.open(other).create(0, WatchSpec.of(key("a"), 0));
    WatchSubscriber subscriber = hub.open(sink);
    subscriber.create(0, withPrevious(key("a"), 0));
    tasks.remove().run();
    isBroken[0] = true;
    hub.changed(2, keys.put(0, "v", "a"));
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
    assertThat(sink.isFailed).isTrue();
    assertThat(other.isFailed).isFalse();
    hub.changed(3, keys.put(0, "w", "a"));
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
    assertThat(other.take()).last().isEqualTo("0@3: a=w@3");
    assertThat(hub.watchers()).isEqualTo(1);
  }

  @Test
  void overlappingWatchersEachReceiveAnEventOnce() {
    for (KeyBounds range :
        List.of(
            key("k1"),
            prefix("k"),
            prefix("k1"),
            new KeyBounds(ByteArray.utf8("a"), ByteArray.utf8("z")),
            new KeyBounds(ByteArray.utf8("k1"), null))) {
      stream.create(0, WatchSpec.of(range, 0));
    }
    bench.run();
    sink.take();
    bench.put("k1", "v");
    bench.run();
    assertThat(sink.take())
        .containsExactlyInAnyOrder(
            "0@2: k1=v@2", "1@2: k1=v@2", "2@2: k1=v@2", "3@2: k1=v@2", "4@2: k1=v@2");
  }

  /** Returns a view whose reads all fail. */
  private static KeyReadTransaction failingReading(Supplier<Throwable> failure) {
    return Reflection.newProxy(
        KeyReadTransaction.class,
        (self, method, arguments) -> {
          if (method.getName().equals("close")) {
            return null;
          }
          throw failure.get();
        });
  }
}
