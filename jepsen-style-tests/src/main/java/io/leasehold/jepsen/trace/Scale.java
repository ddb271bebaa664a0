package io.leasehold.jepsen.trace;

import java.util.Locale;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Selects the sizes of a run's values, heaps, quotas and disks. */
public enum Scale {
  /** Small values, which bring no member near a limit. */
  SMALL,
  /** Large values on small members, drawn from the seed. */
  LARGE,
  /** Large values on members of the Helm chart's default sizes. */
  CHART;

  /** Returns the scale of a run in a random series; a quarter of the runs are large. */
  public static Scale draw(long seed) {
    return new SplittableRandom(~seed).nextInt(4) == 0 ? LARGE : SMALL;
  }

  /** Returns the sizes of a run; null if it has no large values. */
  public @Nullable Sizes sizes(long seed) {
    return switch (this) {
      case SMALL -> null;
      case LARGE -> Sizes.draw(seed);
      case CHART -> Sizes.CHART;
    };
  }

  /** Returns the command-line option that selects it. */
  public String option() {
    return "--sizes " + name().toLowerCase(Locale.ROOT);
  }
}
