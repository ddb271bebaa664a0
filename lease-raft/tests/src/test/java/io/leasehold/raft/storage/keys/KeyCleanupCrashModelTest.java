package io.leasehold.raft.storage.keys;

import static io.leasehold.raft.storage.Stores.ALL;
import static io.leasehold.raft.storage.Stores.awaitCleanedUp;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.Command;
import io.leasehold.core.command.LeaseIds;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.command.RevokeCause;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.key.KeyView;
import io.leasehold.core.key.RandomCommands;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.core.lessor.LessorListener;
import io.leasehold.core.state.LeaseStateMachine;
import io.leasehold.raft.EngineMetric;
import io.leasehold.raft.storage.RocksStateStore;
import io.leasehold.raft.storage.db.Database;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests deferred key cleanup against a reference store, with random commands, restarts, crashes and
 * snapshots. The tested store revokes leases without listing their keys, and cleans up one key at a
 * time. The reference lists the keys, keeps all values in current rows and caches nothing. Every
 * read must match, and so must the final contents of the rows. {@code -Dkeys.seed} repeats a run,
 * {@code -Dkeys.runs} makes it longer.
 */
class KeyCleanupCrashModelTest {
  private static final int RUNS = Integer.getInteger("keys.runs", 5);
  private static final int COMMANDS = 250;

  private static final List<Integer> REPEATED_BYTES_MAX =
      List.of(0, 1, CurrentRows.REPEATED_BYTES_MAX);

  @TempDir Path root;

  @Test
  @Timeout(value = 9, unit = TimeUnit.MINUTES)
  void deferredCleanupMatchesImmediateDeletionAcrossCrashes() {
    long only = Long.getLong("keys.seed", -1);
    int looks = 0;
    int crashes = 0;
    for (long seed = only >= 0 ? only : 1; seed <= (only >= 0 ? only : RUNS); seed++) {
      try (Run run = new Run(seed, root.resolve("s" + seed))) {
        run.run(COMMANDS);
        looks += run.unsweptSeen;
        crashes += run.crashes;
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("replay: -Dtest=KeyCleanupCrashModelTest -Dkeys.seed=" + seed, e);
      }
    }
    // Otherwise the runs would have shown nothing.
    assertThat(looks).as("looks at keys half swept").isPositive();
    assertThat(crashes).as("crashes").isPositive();
  }

  private static final class Run implements AutoCloseable {
    private final Random random;
    private final RandomCommands commands;
    private final Path dir;
    private final CurrentRows currentRows;
    private final int cacheBytes;
    private final List<Command> log = new ArrayList<>();
    private final List<Outcome> outcomes = new ArrayList<>();
    private final List<Long> hashes = new ArrayList<>();
    private final RocksStateStore named;
    private final LeaseStateMachine namedMachine;
    private final List<Path> snapshots = new ArrayList<>();
    private RocksStateStore cleaned;
    private LeaseStateMachine sweptMachine;
    private int applied;
    private int names;
    private int crashes;
    private int unsweptSeen;

    Run(long seed, Path dir) {
      this.random = new Random(seed);
      this.commands = new RandomCommands(random);
      this.dir = dir;
      Random layouts = new Random(seed);
      int repeatedBytesMax = REPEATED_BYTES_MAX.get((int) (seed % REPEATED_BYTES_MAX.size()));
      this.currentRows =
          new CurrentRows(bytes -> bytes <= repeatedBytesMax || !layouts.nextBoolean());
      this.cacheBytes = ApplyCacheTest.bytesMax(seed);
      this.named =
          RocksStateStore.open(
              dir.resolve("named"),
              RevokedKeyCleaner.BATCH_KEYS,
              new CurrentRows(bytes -> true),
              0);
      this.namedMachine = machine(named, 1_000_000);
      this.cleaned = openSwept(dir.resolve("swept"));
      this.sweptMachine = machine(cleaned, 1);
    }

    private RocksStateStore openSwept(Path dir) {
      return RocksStateStore.open(dir, 1, currentRows, cacheBytes);
    }

    private static LeaseStateMachine machine(RocksStateStore store, int max) {
      LeaseStateMachine machine =
          new LeaseStateMachine(
              store.records(), store.keys(), LessorListener.NONE, KeyListener.NONE, max);
      machine.reload();
      return machine;
    }

    void run(int count) {
      while (log.size() < count) {
        Command command = next();
        if (command instanceof Command.SetAlarm) {
          continue;
        }
        log.add(command);
        outcomes.add(namedMachine.apply(RandomCommands.TERM, command));
        applyNext();
        int dice = random.nextInt(100);
        if (dice < 25) {
          commit();
        } else if (dice < 30) {
          Path snapshot = dir.resolve("snapshot-" + names++);
          cleaned.checkpoint(snapshot);
          snapshots.add(snapshot);
        } else if (dice < 33 && !snapshots.isEmpty()) {
          crashes++;
          cleaned.replaceWith(snapshots.get(random.nextInt(snapshots.size())));
          replay(machine(cleaned, 1));
        } else if (dice < 35) {
          cleaned.close();
          cleaned = openSwept(dir.resolve("swept"));
          replay(machine(cleaned, 1));
        } else if (dice < 36 && !snapshots.isEmpty()) {
          Path other = dir.resolve("other-" + names++);
          cleaned.close();
          try (RocksStateStore fresh = openSwept(other)) {
            fresh.replaceWith(snapshots.get(snapshots.size() - 1));
          }
          cleaned = openSwept(other);
          replay(machine(cleaned, 1));
          // stays there: further restarts take this one
          cleaned.close();
          cleaned = openSwept(dir.resolve("swept"));
          replay(machine(cleaned, 1));
        }
        compareViews(named.keys().pending(), cleaned.keys().pending(), false);
      }
      commit();
      awaitCleanedUp(cleaned);
      cleaned.commit(cleaned.appliedIndex(), RandomCommands.TERM);
      long compacted = named.keys().pending().compactedRevision();
      awaitScrubbed(named, compacted);
      awaitScrubbed(cleaned, compacted);
      cleaned.close();
      named.close();
      assertThat(dump(dir.resolve("swept"))).isEqualTo(dump(dir.resolve("named")));
    }

    /** Leases with many keys that end often, and whose IDs are taken again. */
    private Command next() {
      int dice = random.nextInt(100);
      if (dice < 40) {
        return commands.next(namedMachine.revision());
      }
      long lease = RandomCommands.LEASES.get(random.nextInt(3));
      if (dice < 52) {
        return new Command.Grant(lease, 5000);
      } else if (dice < 64) {
        return new Command.Revoke(LeaseIds.of(lease), RevokeCause.REQUESTED, Command.NOT_FENCED);
      } else if (dice < 67) {
        return new Command.Compact(Math.max(1, namedMachine.revision() - random.nextInt(2)));
      } else if (dice < 71) {
        return new Command.Transact(
            Transaction.of(new TxnOp.DeleteRange(wideRange(), random.nextBoolean())));
      }
      List<TxnOp> puts = new ArrayList<>();
      int first = random.nextInt(RandomCommands.KEYS.size());
      for (int i = 0; i < 5; i++) {
        puts.add(
            new TxnOp.Put(
                RandomCommands.KEYS.get((first + i) % RandomCommands.KEYS.size()),
                ByteArray.utf8("v" + log.size()),
                dice < 75 && i > 2 ? 0 : lease,
                false,
                false,
                false));
      }
      return new Command.Transact(new Transaction(List.of(), puts, List.of()));
    }

    /** One of which the swept store deletes all keys at once, if it still has enough. */
    private KeyBounds wideRange() {
      ByteArray first = RandomCommands.KEYS.get(random.nextInt(3));
      return new KeyBounds(first, random.nextBoolean() ? null : ByteArray.utf8("b"));
    }

    private void replay(LeaseStateMachine machine) {
      sweptMachine = machine;
      applied = (int) cleaned.appliedIndex();
      while (applied < log.size()) {
        applyNext();
        if (random.nextInt(4) == 0) {
          if (cleaned.metric(EngineMetric.ROCKSDB_UNSWEPT_LEASES) > 0) {
            unsweptSeen++;
          }
          cleaned.commit(applied, RandomCommands.TERM);
          if (random.nextInt(8) == 0) {
            Path snapshot = dir.resolve("snapshot-" + names++);
            cleaned.checkpoint(snapshot);
            snapshots.add(snapshot);
          }
        }
      }
    }

    private void applyNext() {
      Outcome outcome = sweptMachine.apply(RandomCommands.TERM, log.get(applied));
      assertThat(outcome).as("command %d", applied).isEqualTo(outcomes.get(applied));
      if (applied < hashes.size()) {
        assertThat(sweptMachine.stateHash()).as("hash").isEqualTo(hashes.get(applied));
      } else {
        hashes.add(sweptMachine.stateHash());
      }
      applied++;
    }

    private void commit() {
      named.commit(log.size(), RandomCommands.TERM);
      cleaned.commit(applied, RandomCommands.TERM);
      if (cleaned.metric(EngineMetric.ROCKSDB_UNSWEPT_LEASES) > 0) {
        unsweptSeen++;
      }
      try (KeyReadTransaction one = named.openKeys();
          KeyReadTransaction other = cleaned.openKeys()) {
        compareViews(one, other, true);
        long oldest = Math.max(1, one.compactedRevision());
        for (int i = 0; i < 3; i++) {
          long at = oldest + random.nextLong(one.revision() - oldest + 1);
          assertThat(other.hash(at)).isEqualTo(one.hash(at));
        }
      }
    }

    private void compareViews(KeyView one, KeyView other, boolean isSnapshot) {
      assertThat(other.revision()).isEqualTo(one.revision());
      assertThat(other.compactedRevision()).isEqualTo(one.compactedRevision());
      long oldest = Math.max(1, one.compactedRevision());
      for (int i = 0; i < 4; i++) {
        long at = i == 0 ? one.revision() : oldest + random.nextLong(one.revision() - oldest + 1);
        assertThat(other.count(ALL, at)).as("count at %d", at).isEqualTo(one.count(ALL, at));
        List<VersionedKeyValue> expected = new ArrayList<>();
        List<VersionedKeyValue> actual = new ArrayList<>();
        one.forEach(ALL, at, expected::add);
        other.forEach(ALL, at, actual::add);
        assertThat(actual).as("keys at %d", at).isEqualTo(expected);
      }
      if (isSnapshot) {
        long from = oldest + random.nextLong(one.revision() - oldest + 1);
        List<KeyEvent> expected = new ArrayList<>();
        List<KeyEvent> actual = new ArrayList<>();
        one.forEachEvent(from, one.revision(), expected::add);
        other.forEachEvent(from, one.revision(), actual::add);
        assertThat(actual).as("events from %d", from).isEqualTo(expected);
      }
      // Not every key each time: these reads fill the cache.
      for (int i = 0; i < 3; i++) {
        ByteArray key = RandomCommands.KEYS.get(random.nextInt(RandomCommands.KEYS.size()));
        assertThat(other.get(key, one.revision())).isEqualTo(one.get(key, one.revision()));
      }
      for (long lease : RandomCommands.LEASES) {
        List<ByteArray> expected = new ArrayList<>();
        List<ByteArray> actual = new ArrayList<>();
        one.forEachAttached(lease, expected::add);
        other.forEachAttached(lease, actual::add);
        assertThat(actual).as("attached to %d", lease).isEqualTo(expected);
      }
    }

    private static List<String> dump(Path dir) {
      List<String> rows = new ArrayList<>();
      try (Database database = Database.open(dir)) {
        StoredKeys stored = new StoredKeys(database);
        stored.forEachCurrent(ALL, k -> rows.add("current " + k));
        stored.forEachVersion(
            r ->
                rows.add(
                    "version "
                        + HexFormat.of().formatHex(r.key())
                        + " "
                        + Arrays.toString(r.value())));
        stored.forEachEvent(0, Long.MAX_VALUE - 1, e -> rows.add("event " + e));
        for (long lease : RandomCommands.LEASES) {
          stored.forEachAttached(lease, k -> rows.add("attached " + lease + " " + k));
        }
        rows.add("ended " + stored.numbers().ended());
      }
      return rows;
    }

    private static void awaitScrubbed(RocksStateStore store, long revision) {
      CompletableFuture<Boolean> done = new CompletableFuture<>();
      store.whenPurged(revision, done::complete);
      assertThat(done.orTimeout(30, TimeUnit.SECONDS).join()).isTrue();
    }

    @Override
    public void close() {
      cleaned.close();
      named.close();
    }
  }
}
