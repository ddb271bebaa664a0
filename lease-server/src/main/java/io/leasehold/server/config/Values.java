package io.leasehold.server.config;

import io.leasehold.core.command.Command;
import io.leasehold.server.config.Settings.Setting;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts the raw values of options to switches, words, numbers and paths. A wrong value is
 * reported and replaced by a harmless one, so that the other options are still checked.
 */
final class Values {
  /** etcd's file has durations as plain numbers of nanoseconds. Smaller ones lack their unit. */
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final Settings settings;
  private final SettingsReport report;

  Values(Settings settings, SettingsReport report) {
    this.settings = settings;
    this.report = report;
  }

  boolean isSet(Option option) {
    boolean isSet = isSet(settings.given(option));
    settings.noteParsed(option, Boolean.toString(isSet).equals(option.defaultValue()));
    return isSet;
  }

  boolean isSet(Setting setting) {
    return switch (setting.value().toLowerCase(Locale.ROOT)) {
      case "true", "t", "yes", "y", "on", "1" -> true;
      case "false", "f", "no", "n", "off", "0" -> false;
      default -> {
        report.error(setting.wrong("not a boolean", "use true or false"));
        yield false;
      }
    };
  }

  /** Returns whether a switch is on, or another option has a value. */
  boolean isGiven(Option option) {
    return option.isSwitch() ? isSet(option) : !list(option).isEmpty();
  }

  /** Returns one of the words, whatever its case; the default instead of a wrong one. */
  String oneOf(Option option, String... words) {
    Setting setting = settings.given(option);
    String value = option.synonym(setting.value().toLowerCase(Locale.ROOT));
    for (String word : words) {
      if (word.equalsIgnoreCase(value)) {
        settings.noteParsed(option, word.equals(option.defaultValue()));
        return word;
      }
    }
    report.error(setting.wrong("unknown value", "use one of " + String.join(", ", words)));
    return option.defaultValue();
  }

  List<String> list(Option option) {
    Setting setting = settings.get(option);
    return setting == null
        ? List.of()
        : Arrays.stream(setting.value().split(",", -1))
            .map(String::strip)
            .filter(part -> !part.isEmpty())
            .toList();
  }

  /** Returns the path of a file; null if the option is not set. */
  @Nullable Path file(Option option) {
    Setting setting = settings.get(option);
    return setting == null || setting.value().isEmpty() ? null : path(setting, setting.value());
  }

  @Nullable Path path(Setting setting, @Nullable String text) {
    try {
      return text == null ? null : Path.of(text);
    } catch (InvalidPathException e) {
      report.error(setting.wrong("not a path", "specify a file"));
      return null;
    }
  }

  long number(Option option, long min, long max) {
    return read(option, Quantities::number, min, max);
  }

  long bytes(Option option, long min, long max) {
    return read(option, Quantities::bytes, min, max);
  }

  /** Reads milliseconds, which may also be written with a unit. */
  long millis(Option option, long min, long max) {
    return read(option, text -> plainOrTime(text, 1), min, max);
  }

  /** Reads seconds, which may also be written with a unit, and are rounded up. */
  long seconds(Option option, long min, long max) {
    return read(option, text -> plainOrTime(text, 1000), min, max);
  }

  private static OptionalLong plainOrTime(String text, long unitMillis) {
    OptionalLong plain = Quantities.number(text);
    OptionalLong millis = Quantities.millis(text);
    return plain.isPresent() || millis.isEmpty()
        ? plain
        : OptionalLong.of((millis.getAsLong() + unitMillis - 1) / unitMillis);
  }

  private long read(Option option, Function<String, OptionalLong> parser, long min, long max) {
    Setting setting = settings.given(option);
    OptionalLong value = parser.apply(setting.value());
    String range = max == Long.MAX_VALUE ? "of at least " + min : "from " + min + " to " + max;
    if (value.isEmpty()) {
      report.error(setting.wrong("not a whole number", "specify one " + range));
    } else if (value.getAsLong() < min || value.getAsLong() > max) {
      report.error(setting.wrong("out of range", "specify a number " + range));
    } else {
      settings.noteParsed(option, value.equals(parser.apply(option.defaultValue())));
      return value.getAsLong();
    }
    return parser.apply(option.defaultValue()).orElse(min);
  }

  /**
   * Returns a value that etcd accepts in a wider range: 0 becomes the default, and a value outside
   * the range the nearest one inside, with a warning.
   */
  long limited(Option option, long value, long min, long max) {
    long usable =
        value == 0
            ? Quantities.number(option.defaultValue()).orElse(min)
            : Math.max(min, Math.min(max, value));
    if (value != 0 && usable != value) {
      report.warn(settings.given(option).complaint("out of range", "using " + usable));
    }
    return usable;
  }

  /** Reads a duration in milliseconds, which may be 0. */
  long duration(Option option) {
    Setting setting = settings.given(option);
    OptionalLong nanos = Quantities.number(setting.value());
    OptionalLong millis =
        nanos.isPresent() && (nanos.getAsLong() == 0 || nanos.getAsLong() >= NANOS_PER_MILLI)
            ? OptionalLong.of(nanos.getAsLong() / NANOS_PER_MILLI)
            : Quantities.millis(setting.value());
    if (millis.isEmpty()) {
      report.error(setting.wrong("not a duration", "use 500ms, 5s, 2m or 1h"));
    } else if (millis.getAsLong() > Command.TTL_MAX_MILLIS) {
      report.error(setting.wrong("out of range", "specify a shorter time"));
    } else {
      settings.noteParsed(option, millis.equals(Quantities.millis(option.defaultValue())));
      return millis.getAsLong();
    }
    return defaultDuration(option);
  }

  /** Returns 0 if the default is a word, such as auto. */
  static long defaultDuration(Option option) {
    return Quantities.millis(option.defaultValue()).orElse(0);
  }
}
