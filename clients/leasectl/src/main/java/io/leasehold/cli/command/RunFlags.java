package io.leasehold.cli.command;

import io.leasehold.cli.flag.Durations;
import io.leasehold.cli.flag.Flags;
import io.leasehold.client.NamedRun;
import io.leasehold.client.RunSchedule;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Holds what the flags of {@code lock} say about a command that runs once.
 *
 * @param name the name of the run; null if the command always runs
 * @param period the value of {@code --once-per}; null if there is none
 * @param keep how long the run is remembered; null for the default
 */
record RunFlags(@Nullable String name, @Nullable Duration period, @Nullable Duration keep) {
  static final List<String> NAMES = List.of("once", "keep", "once-per", "from", "zone");

  static RunFlags read(Flags flags, boolean hasCommand, Instant now) {
    if (!flags.has("once-per") && (flags.has("from") || flags.has("zone"))) {
      throw CommandException.badArguments("--from and --zone need --once-per");
    } else if (flags.has("keep") && !flags.has("once")) {
      throw CommandException.badArguments("--keep needs --once");
    } else if (!flags.has("once") && !flags.has("once-per")) {
      return new RunFlags(null, null, null);
    } else if (!hasCommand || (flags.has("once") && flags.has("once-per"))) {
      throw CommandException.badArguments("give either --once or --once-per, and a command");
    } else if (flags.has("once")) {
      return new RunFlags(
          parse(flags, "once", NamedRun::checkName),
          null,
          flags.has("keep") ? parse(flags, "keep", RunFlags::keep) : null);
    }
    RunSchedule schedule = parse(flags, "once-per", RunSchedule::every);
    if (flags.has("from")) {
      schedule = parse(flags, "from", schedule::from);
    }
    if (flags.has("zone")) {
      schedule = schedule.zone(parse(flags, "zone", RunFlags::zone));
    }
    return new RunFlags(schedule.runNameAt(now), schedule.period(), null);
  }

  private static <T> T parse(Flags flags, String flag, Function<String, T> parser) {
    try {
      return parser.apply(CommandException.requireUtf8(flags.text(flag)));
    } catch (IllegalArgumentException e) {
      throw CommandException.badArguments("invalid --" + flag + ": " + e.getMessage());
    }
  }

  private static Duration keep(String text) {
    Duration time = Durations.parseSeconds(text);
    if (time.compareTo(Duration.ZERO) <= 0) {
      throw new IllegalArgumentException("expected a time above 0, such as 24h");
    }
    return time;
  }

  /** Takes no offsets, since UTC+1 means opposite things in Java and in the variable TZ. */
  private static ZoneId zone(String name) {
    return ZoneId.getAvailableZoneIds().stream()
        .filter(name.strip()::equalsIgnoreCase)
        .findFirst()
        .map(ZoneId::of)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "expected a time zone such as Europe/Berlin or UTC: \"" + name + "\""));
  }
}
