package io.leasehold.jepsen.cluster;

import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.HarnessException;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.RunTag;
import io.leasehold.jepsen.cluster.ControlPage.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Relays packets between one member and the bridge in a process that can delay them. Both ends of
 * the link disappear with the process.
 */
final class PacketRelay implements AutoCloseable {
  private static final Duration START_MAX = Duration.ofSeconds(10);

  private final ChildProcess process;
  private final ControlPage page;

  private PacketRelay(ChildProcess process, ControlPage page) {
    this.process = process;
    this.page = page;
  }

  /**
   * Starts a relay and waits until both its interfaces exist.
   *
   * @param home directory for its control page and log
   * @param harness whose packets are never delayed
   */
  static PacketRelay between(
      Path program, String namespace, String inner, String outer, Path home, String harness) {
    ControlPage page = ControlPage.make(home.resolve(outer + ".page"));
    Path log = home.resolve(outer + ".wire");
    ProcessBuilder builder =
        new ProcessBuilder(
            List.of(
                program.toString(),
                "/run/netns/" + namespace,
                inner,
                outer,
                page.file().toString(),
                harness));
    builder.environment().put(RunTag.VARIABLE, RunTag.current());
    PacketRelay wire = new PacketRelay(ChildProcess.start(builder, log), page);
    boolean isThere =
        Conditions.until(
            START_MAX,
            () ->
                !wire.process.isRunning()
                    || (HostPrograms.works("ip", "link", "show", outer)
                        && HostPrograms.works("ip", "-n", namespace, "link", "show", inner)));
    if (!isThere || !wire.process.isRunning()) {
      wire.close();
      throw new HarnessException("no wire to " + namespace + "; see " + log);
    }
    return wire;
  }

  void delay(long micros, long jitterMicros) {
    page.set(Field.FRAME_DELAY_MICROS, micros);
    page.set(Field.FRAME_JITTER_MICROS, jitterMicros);
  }

  long framesDelayed() {
    return page.get(Field.FRAMES_DELAYED);
  }

  @Override
  public void close() {
    process.kill();
    page.close();
  }
}
