package io.leasehold.jepsen.cluster;

import io.leasehold.harness.MemberProcess;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Delays or fails the syncs below a data directory, by marker files that the {@link Shim} looks
 * for.
 */
public record Syncs(Path data) {
  private static final Duration FOR_EVER = Duration.ofHours(1);

  public static Syncs of(MemberProcess member) {
    return new Syncs(member.dataDirectory());
  }

  /** Makes each sync take so long, also those under way. */
  public void delay(Duration length) {
    mark(".slow", length.toMillis());
  }

  public void hang() {
    delay(FOR_EVER);
  }

  /** Hangs syncs of the write-ahead log that cover at least so many bytes; 0 ends that. */
  public void hangAfterWriteOf(int bytes) {
    mark(".tear", bytes);
  }

  public boolean hangs() {
    return marker(".slow").length() == FOR_EVER.toMillis();
  }

  /** Fails each sync with an I/O error. */
  public void refuse() {
    mark(".fail", 1);
  }

  public boolean refuses() {
    return marker(".fail").length() > 0;
  }

  public void heal() {
    delay(Duration.ZERO);
    mark(".fail", 0);
  }

  private void mark(String suffix, long length) {
    try (RandomAccessFile marker = new RandomAccessFile(marker(suffix), "rw")) {
      marker.setLength(length);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private File marker(String suffix) {
    return new File(data + suffix);
  }
}
