package io.leasehold.raft.storage.keys;

import io.leasehold.core.key.KeyModelRun;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.key.KeyStore;
import io.leasehold.core.key.KeyView;
import io.leasehold.core.state.StateStore;
import io.leasehold.raft.storage.RocksStateStore;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests random commands on RocksDB while history is compacted in the background. Every other run
 * counts keys in intervals of two, to simulate a large key space. Some values are in current rows
 * and some are not. {@code -Dkeys.seed} repeats a run, {@code -Dkeys.runs} and {@code
 * -Dkeys.commands} make it longer.
 */
class RocksKeyModelTest {
  private static final int RUNS = Integer.getInteger("keys.runs", 10);
  private static final int COMMANDS = Integer.getInteger("keys.commands", 150);

  private static final List<Integer> REPEATED_BYTES_MAX =
      List.of(0, 1, CurrentRows.REPEATED_BYTES_MAX);

  @TempDir Path root;

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void keySpaceMatchesTheReferenceModel() {
    long only = Long.getLong("keys.seed", -1);
    long first = only >= 0 ? only : 1;
    long last = only >= 0 ? only : RUNS;
    for (long seed = first; seed <= last; seed++) {
      int batchKeys = seed % 2 == 0 ? 1 : RevokedKeyCleaner.BATCH_KEYS;
      int repeatedBytesMax = REPEATED_BYTES_MAX.get((int) (seed / 2 % REPEATED_BYTES_MAX.size()));
      Random layouts = new Random(seed);
      CurrentRows currentRows =
          new CurrentRows(bytes -> bytes <= repeatedBytesMax || !layouts.nextBoolean());
      try (OnRocks tested =
          new OnRocks(
              root.resolve("state-" + seed),
              batchKeys,
              currentRows,
              ApplyCacheTest.bytesMax(seed))) {
        new KeyModelRun(seed, tested).run(COMMANDS);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("replay: -Dtest=RocksKeyModelTest -Dkeys.seed=" + seed, e);
      }
    }
  }

  private static final class OnRocks implements KeyModelRun.TestedStore, AutoCloseable {
    private final RocksStateStore store;
    private KeyReadTransaction reading;

    OnRocks(Path dir, int batchKeys, CurrentRows currentRows, int cacheBytes) {
      store = RocksStateStore.open(dir, batchKeys, currentRows, cacheBytes);
      reading = store.openKeys();
    }

    @Override
    public StateStore state() {
      return store.records();
    }

    @Override
    public KeyStore keys() {
      return store.keys();
    }

    @Override
    public void commit() {
      store.commit(store.appliedIndex() + 1, 1);
    }

    @Override
    public KeyView committed() {
      reading.close();
      reading = store.openKeys();
      return reading;
    }

    @Override
    public void close() {
      reading.close();
      store.close();
    }
  }
}
