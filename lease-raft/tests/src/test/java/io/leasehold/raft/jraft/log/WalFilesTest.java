package io.leasehold.raft.jraft.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Damages copies of a WAL that RocksDB wrote. {@code -Dseed} and {@code -Dseeds} add cases. */
class WalFilesTest {
  private static final int SECTOR = 512;
  private static final int PREALLOCATED = 40_000;

  @TempDir Path source;
  @TempDir Path crashed;

  private Options options;
  private RocksDB db;
  private Path original;
  private Path copy;
  private WalFiles files;

  /** The position after each record. */
  private final List<Integer> ends = new ArrayList<>();

  static LongStream seeds() {
    long first = Long.getLong("seed", 1);
    return LongStream.range(first, first + Long.getLong("seeds", 4));
  }

  @BeforeEach
  void open() throws RocksDBException {
    RaftLogStorageOptions.ensureSet();
    options = new Options().setCreateIfMissing(true).setAllowFAllocate(false);
    db = RocksDB.open(options, source.toString());
    original = source.resolve(source.toFile().list((folder, name) -> name.endsWith(".log"))[0]);
    copy = crashed.resolve("999999.log");
    files = new WalFiles(crashed);
    files.afterOpen();
  }

  @AfterEach
  void close() {
    db.close();
    options.close();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void tornWriteLosesNoSyncedRecordAndLeavesNoHole(long seed) throws Exception {
    Random random = new Random(seed);
    int synced = put(value(random));
    for (int write = 0; write < 8; write++) {
      for (int deletions = random.nextInt(5); deletions > 0; deletions--) {
        db.deleteRange(key(0), key(1));
        ends.add((int) Files.size(original));
      }
      int written = put(value(random));
      for (int crash = 0; crash < 20; crash++) {
        assertRecovers(tear(image(), synced, written, random), synced);
      }
      synced = written;
    }
  }

  /** Interrupts the write at any byte, or loses any of its sectors or pages. */
  private static byte[] tear(byte[] image, int synced, int written, Random random) {
    if (random.nextInt(4) == 0) {
      byte[] prefix = Arrays.copyOf(image, random.nextInt(synced, written));
      return random.nextBoolean() ? prefix : Arrays.copyOf(prefix, image.length);
    }
    int unit = random.nextBoolean() ? SECTOR : 8 * SECTOR;
    double share = random.nextDouble() * random.nextDouble();
    for (int start = synced - synced % unit; start < written; start += unit) {
      if (random.nextDouble() < share) {
        zero(image, Math.max(start, synced), start + unit);
      }
    }
    return image;
  }

  @ParameterizedTest
  @ValueSource(ints = {SECTOR, WalBlock.BYTES})
  void recordMayBeTornAtAnyByteOfItsHeaders(int unit) throws Exception {
    for (int before = 0; before <= 20; before++) {
      int boundary = (before + 1) * 2 * unit;
      int synced = fillTo(boundary - before);
      int written = put(text(100));
      assertRecovers(zero(image(), synced, boundary), synced);
      assertRecovers(zero(image(), boundary, written), synced);
    }
  }

  @Test
  void tornValueMayContainAWal() throws Exception {
    put(text(2000));
    int synced = put(text(100));
    put(Files.readAllBytes(original));
    assertRecovers(zero(image(), synced, 5 * SECTOR), synced);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void zeroedSectorsBeforeTheLastRecordAreRejected(long seed) throws Exception {
    Random random = new Random(seed);
    int last = put(text(SECTOR));
    for (int i = 0; i < 10; i++) {
      last = put(value(random));
    }
    put(value(random));
    List<Integer> targets = new ArrayList<>(ends);
    targets.add(0);
    random.ints(40, 0, last).forEach(targets::add);
    byte[] intact = image();
    for (int target : targets) {
      for (int unit : List.of(SECTOR, WalBlock.BYTES)) {
        int start = target - target % unit;
        byte[] image = zero(intact.clone(), start, start + unit);
        if (start + unit <= last && !Arrays.equals(image, intact)) {
          assertRejected(image);
        }
      }
    }
  }

  @Test
  void smallRecordThatIsLostBeforeTheLastOneIsRejected() throws Exception {
    int start = fillTo(2 * SECTOR - 20);
    put(text(30));
    put(text(30));
    assertRejected(zero(image(), start, 2 * SECTOR));
  }

  @Test
  void zeroedSectorAcrossTheLastTwoRecordsIsRejected() throws Exception {
    put(text(700));
    put(text(700));
    assertRejected(zero(image(), SECTOR, 2 * SECTOR));
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 1500, 70_000})
  void flippedBitInALastRecordOfZerosIsRejected(int length) throws Exception {
    int start = put(text(100));
    byte[] value = new byte[length];
    value[length - 1] = 3;
    int end = put(value);
    Random random = new Random(length);
    for (int bit = 0; bit < 32 * Byte.SIZE; bit++) {
      for (int at : List.of(start + bit / Byte.SIZE, random.nextInt(start, end))) {
        byte[] image = image();
        image[at] ^= (byte) (1 << (bit % Byte.SIZE));
        assertRejected(image);
      }
    }
  }

  @Test
  void recordIsKeptIfAFlippedBitLooksLikeALostSector() throws Exception {
    byte[] value = new byte[2000];
    value[value.length - 1] = 1;
    int end = put(value);
    assertRecovers(zero(image(), end - 1, end), end);
  }

  @Test
  void garbageInTheLastRecordIsRejected() throws Exception {
    int end = put(text(2000));
    byte[] image = image();
    Arrays.fill(image, end - 100, end - 90, (byte) 7);
    assertRejected(image);
  }

  @Test
  void zeroedSectorIsRejectedAfterACleanStop() throws Exception {
    int end = put(text(2000));
    store(image());
    files.afterClose();
    assertThat(copy).hasSameBinaryContentAs(original);
    assertRejected(zero(Files.readAllBytes(copy), 3 * SECTOR, end));
  }

  @Test
  void fileThatWasNeverPreallocatedMayEndWithinARecord() throws Exception {
    files.afterClose();
    int synced = put(text(100));
    int written = put(text(100));
    for (int size = synced; size < written; size++) {
      assertRecovers(Arrays.copyOf(image(), size), synced);
    }
  }

  @Test
  void zerosAtTheEndOfAnOlderFileMustNotHideRecords() throws Exception {
    int first = put(text(100));
    int second = put(text(100));
    int third = put(text(100));
    Path newer = crashed.resolve("1000000.log");
    Files.write(newer, Arrays.copyOfRange(image(), second, third + SECTOR));
    assertRejected(zero(image(), first, third));
    assertThatThrownBy(files::recover).hasMessageContaining("999999.log may be left over");

    // The second round finds what a crash between the two truncations leaves.
    for (int round = 0; round < 2; round++) {
      store(zero(image(), second, third));
      files.recover();
      assertThat(copy).hasSize(second);
      assertThat(newer).hasSize(third - second);
    }
  }

  @Test
  void onlyAnOlderFileIsSuspectedOfBeingLeftOverFromACopy() throws Exception {
    put(text(700));
    put(text(700));
    assertRejected(zero(image(), SECTOR, 2 * SECTOR));
    assertThatThrownBy(files::recover).hasMessageNotContaining("rsync");
    Files.createFile(crashed.resolve("1000000.log"));
    assertThatThrownBy(files::recover)
        .hasMessageContainingAll("999999.log may be left over", "rsync --delete");
  }

  /** Scans without truncating, which would cost a sync for each case. */
  private void assertRecovers(byte[] image, int synced) throws IOException {
    store(image);
    int end = (int) WalScanner.scan(copy, Files.exists(crashed.resolve("PREALLOCATED"))).end();
    assertThat(end).isGreaterThanOrEqualTo(synced).isIn(ends);
    assertThat(Arrays.mismatch(Files.readAllBytes(copy), 0, end, image(), 0, end)).isNegative();
  }

  private void assertRejected(byte[] image) throws IOException {
    store(image);
    assertThatThrownBy(files::recover).hasMessageContaining(copy + ": corruption at byte");
    assertThat(Arrays.mismatch(Files.readAllBytes(copy), image)).isNegative();
  }

  private void store(byte[] image) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(copy.toFile(), "rw")) {
      file.write(image);
      file.setLength(image.length);
    }
  }

  private byte[] image() throws IOException {
    byte[] written = Files.readAllBytes(original);
    return Arrays.copyOf(written, written.length + PREALLOCATED);
  }

  private int put(byte[] value) throws IOException, RocksDBException {
    db.put(key(ends.size()), value);
    int end = (int) Files.size(original);
    ends.add(end);
    return end;
  }

  private int fillTo(int position) throws IOException, RocksDBException {
    int overhead = 31;
    int end = put(text(position - (int) Files.size(original) - 300));
    assertThat(put(text(position - end - overhead))).isEqualTo(position);
    return position;
  }

  private static byte[] zero(byte[] image, int from, int to) {
    Arrays.fill(image, from, to, (byte) 0);
    return image;
  }

  private static byte[] key(long index) {
    return ByteBuffer.allocate(Long.BYTES).putLong(index).array();
  }

  private static byte[] text(int length) {
    byte[] value = new byte[length];
    Arrays.fill(value, (byte) 'v');
    return value;
  }

  private static byte[] value(Random random) {
    byte[] value = new byte[random.nextInt(List.of(300, 5000, 100_000).get(random.nextInt(3)))];
    if (random.nextInt(4) > 0) {
      random.nextBytes(value);
    }
    return value;
  }
}
