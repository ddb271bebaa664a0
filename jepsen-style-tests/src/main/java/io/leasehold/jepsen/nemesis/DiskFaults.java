package io.leasehold.jepsen.nemesis;

import io.leasehold.harness.Conditions;
import io.leasehold.harness.LoopDisk;
import io.leasehold.harness.MemberProcess;
import io.leasehold.jepsen.cluster.Shim;
import io.leasehold.jepsen.cluster.Syncs;
import io.leasehold.jepsen.cluster.WalFile;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Slows down, fills, fails and damages the disks of members. */
final class DiskFaults {
  /** Less than what members write at a time. */
  private static final long BYTES_LEFT_MAX = 64 << 10;

  private static final Duration FAILING_MAX = Duration.ofSeconds(5);
  private static final Duration DAMAGED_MAX = Duration.ofSeconds(10);

  private DiskFaults() {}

  static void slowDown(Fault fault) {
    int millis = fault.drawMillis(30, 50);
    fault.note(millis + " ms a sync");
    hinder(fault, syncs -> syncs.delay(Duration.ofMillis(millis)));
  }

  /**
   * Counts once any victim's sync hangs. A leader that commits nothing holds further commands back,
   * so a victim that has synced all entries may have nothing more to sync.
   */
  static void hang(Fault fault) {
    fault.happensIfGrows(
        () -> fault.hit.stream().map(fault.cluster::shim).mapToLong(Shim::syncsHindered).sum());
    fault.each(member -> Syncs.of(member).hang(), member -> Syncs.of(member).heal());
  }

  /**
   * The member is restarted whether or not it exits: after a failed sync the disk's contents are
   * unknown.
   */
  static void fail(Fault fault) {
    fault.onHeal(() -> fault.hit.forEach(MemberProcess::start));
    hinder(fault, Syncs::refuse);
    fault.onHeal(
        () ->
            fault.hit.forEach(
                member -> {
                  noteOutcome(fault, member, FAILING_MAX);
                  member.kill();
                }));
  }

  private static void hinder(Fault fault, Consumer<Syncs> how) {
    for (MemberProcess member : fault.hit) {
      Syncs syncs = Syncs.of(member);
      fault.happensIfGrows(fault.cluster.shim(member)::syncsHindered);
      fault.onHeal(syncs::heal);
      how.accept(syncs);
    }
  }

  static void fill(Fault fault) {
    for (MemberProcess member : fault.hit) {
      LoopDisk disk = (LoopDisk) fault.cluster.disk(member);
      fault.onHeal(member::start);
      fault.onHeal(disk::release);
      fault.onHeal(() -> noteOutcome(fault, member, Duration.ZERO));
      disk.fill();
      boolean isFull = disk.bytesFree() <= BYTES_LEFT_MAX;
      fault.happensIf(() -> isFull);
    }
  }

  static void cutPower(Fault fault) {
    // Disks first: a terminating process could still write.
    fault.each(member -> fault.cluster.disk(member).powerCut(), MemberProcess::start);
    fault.each(MemberProcess::kill, member -> fault.cluster.disk(member).powerOn());
  }

  static void wipe(Fault fault) {
    startEmpty(victimOnceAllServe(fault));
  }

  /**
   * Flips one bit of the largest data file in a folder. Healing replaces the member, since damage
   * may surface late.
   */
  static void flip(Fault fault, String folder) {
    MemberProcess member = victimOnceAllServe(fault);
    member.kill();
    fault.onHeal(member::start);
    try (Stream<Path> files = Files.walk(member.dataDirectory().resolve(folder))) {
      Optional<File> largest =
          files
              .map(Path::toFile)
              .filter(file -> file.getName().matches(".*\\.(log|sst)") && file.length() > 0)
              .max(Comparator.comparingLong(File::length));
      fault.happensIf(largest::isPresent);
      if (largest.isPresent()) {
        fault.onHeal(() -> startEmpty(member));
        flipBit(fault, largest.get());
        member.start();
        noteOutcome(fault, member, DAMAGED_MAX);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void flipBit(Fault fault, File file) throws IOException {
    try (RandomAccessFile content = new RandomAccessFile(file, "rws")) {
      long length =
          file.getName().endsWith(".log")
              ? new WalFile(file.toPath()).writtenLength()
              : content.length();
      long at = fault.random.nextLong(length);
      content.seek(at);
      int old = content.read();
      content.seek(at);
      content.write(old ^ (1 << fault.random.nextInt(Byte.SIZE)));
      fault.note("byte %d of %d of %s".formatted(at, length, file.getName()));
    }
  }

  /** With another member down, the loss of data would lose acknowledged writes. */
  private static MemberProcess victimOnceAllServe(Fault fault) {
    fault.cluster.awaitReady();
    return fault.hit.get(0);
  }

  static void startEmpty(MemberProcess member) {
    member.kill();
    member.wipe();
    member.start("--replace-member=true");
  }

  static void noteOutcome(Fault fault, MemberProcess member, Duration max) {
    boolean hasStopped = Conditions.until(max, () -> !member.isRunning());
    String lines = member.lastLines();
    fault.note(
        hasStopped
            ? "it stopped: " + lines.substring(lines.lastIndexOf('\n') + 1).strip()
            : "it went on");
  }
}
