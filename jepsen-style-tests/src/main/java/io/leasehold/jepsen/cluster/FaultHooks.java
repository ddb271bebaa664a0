package io.leasehold.jepsen.cluster;

import io.leasehold.harness.HarnessException;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.RunTag;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Configures which low-level fault injection a run's members start with: the preloaded clock and
 * fsync shim, packet delay, clock offsets and clock drift.
 *
 * @param shim whether clocks can be offset and set back, and syncs delayed and failed
 * @param wires whether peer packets can be delayed; needs network namespaces
 * @param monotonicBases whether monotonic clocks start far apart
 * @param clockRates clock rates, assigned to members round-robin; empty for true clocks
 */
public record FaultHooks(
    boolean shim, boolean wires, boolean monotonicBases, List<Double> clockRates) {
  public static final FaultHooks NONE = new FaultHooks(false, false, false, List.of());

  /** Far more than any machine's uptime, and not a round number. */
  private static final long BASE_SECONDS = 1_234_567;

  private static final Path LIBRARIES = Path.of("/usr/lib");
  private static final String RATE_LIBRARY = "faketime/libfaketimeMT.so.1";
  private static final Path SHARED_MEMORY = Path.of("/dev/shm");
  private static final Pattern RATE_LEFTOVER =
      Pattern.compile("(?:faketime_shm_|sem\\.faketime_sem_)(\\d+)");

  public FaultHooks {
    clockRates = List.copyOf(clockRates);
  }

  /** Returns a one-line reason why this is unavailable on this machine; null if it is available. */
  public @Nullable String reasonMissing() {
    String reason = shim || wires ? NativeHelpers.reasonMissing() : null;
    if (reason == null && wires) {
      reason =
          HostPrograms.works("test", "-c", "/dev/net/tun")
              ? null
              : "to delay packets needs /dev/net/tun";
    }
    if (reason == null && monotonicBases) {
      reason = reasonNoBases();
    }
    if (reason == null && !clockRates.isEmpty() && rateLibrary() == null) {
      reason = "clocks of other rates need libfaketime (Debian package faketime)";
    }
    return reason;
  }

  /** Returns why monotonic clocks cannot be offset on this machine; null if they can. */
  public static @Nullable String reasonNoBases() {
    // Older kernels apply the new clock only to child processes, whose PIDs we would not know.
    String differs =
        "[ \"$(unshare --time --monotonic 1000 readlink /proc/self/ns/time)\" !="
            + " \"$(readlink /proc/self/ns/time)\" ]"
            + " && unshare --time --monotonic 1000 true";
    return HostPrograms.works("sh", "-c", differs)
        ? null
        : "monotonic clocks of their own for members need root and time namespaces";
  }

  /** Returns the command prefix for a member, indexed from 0. */
  List<String> commandPrefix(int member, @Nullable Shim of) {
    List<String> prefix = new ArrayList<>();
    if (monotonicBases) {
      String base = Long.toString(BASE_SECONDS * (member + 1));
      prefix.addAll(List.of("unshare", "--time", "--monotonic", base, "--boottime", base));
    }
    List<String> libraries = new ArrayList<>();
    List<String> variables = new ArrayList<>();
    if (!clockRates.isEmpty()) {
      libraries.add(String.valueOf(rateLibrary()));
      double rate = clockRates.get(member % clockRates.size());
      variables.add(String.format(Locale.ROOT, "FAKETIME=+0 x%.4f", rate));
      // Times of files are compared with each other, not with a clock.
      variables.add("NO_FAKE_STAT=1");
    }
    if (of != null) {
      libraries.add(of.library().toString());
      variables.addAll(of.variables());
    }
    if (!libraries.isEmpty()) {
      // Set by a separate program, so that earlier commands in the prefix use true clocks.
      prefix.add("env");
      prefix.add("LD_PRELOAD=" + String.join(":", libraries));
      prefix.addAll(variables);
    }
    return prefix;
  }

  /** The maximum relative drift of a member's clock. */
  public double rho() {
    return clockRates.stream().mapToDouble(rate -> Math.abs(rate - 1)).max().orElse(0);
  }

  /** Removes what the clock rate library leaves in shared memory when its process is killed. */
  static void removeLeftovers() {
    if (!Files.isDirectory(SHARED_MEMORY)) {
      return;
    }
    try (Stream<Path> files = Files.list(SHARED_MEMORY)) {
      for (Path file : files.toList()) {
        Matcher left = RATE_LEFTOVER.matcher(file.getFileName().toString());
        if (left.matches() && RunTag.isGone(Long.parseLong(left.group(1)))) {
          Files.deleteIfExists(file);
        }
      }
    } catch (IOException e) {
      throw new HarnessException("cannot tidy up " + SHARED_MEMORY + ": " + e.getMessage(), e);
    }
  }

  private static @Nullable Path rateLibrary() {
    List<Path> places = new ArrayList<>(List.of(LIBRARIES));
    try (Stream<Path> architectures = Files.list(LIBRARIES)) {
      architectures.sorted().forEach(places::add);
    } catch (IOException e) {
      return null;
    }
    return places.stream()
        .map(place -> place.resolve(RATE_LIBRARY))
        .filter(Files::exists)
        .findFirst()
        .orElse(null);
  }
}
