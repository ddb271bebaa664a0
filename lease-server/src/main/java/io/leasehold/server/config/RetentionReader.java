package io.leasehold.server.config;

import io.leasehold.core.command.Command;
import io.leasehold.server.config.Settings.Setting;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses the auto-compaction retention in etcd's syntax: hours, a duration, or revisions. */
final class RetentionReader {
  private static final Pattern NUMBER = Pattern.compile("\\d{1,12}");

  private static final long HOUR_MILLIS = 3_600_000;

  private RetentionReader() {}

  /**
   * Returns the configured retention.
   *
   * @param setting null for the default
   */
  static HistoryRetention read(boolean isByRevision, @Nullable Setting setting)
      throws ConfigurationException {
    if (setting == null || setting.value().isEmpty()) {
      return isByRevision ? HistoryRetention.standardRevisions() : HistoryRetention.STANDARD;
    }
    boolean isNumber = NUMBER.matcher(setting.value()).matches();
    if (isByRevision) {
      if (!isNumber) {
        throw setting.wrong(
            "not a number of revisions",
            "use one such as 1000, or set --"
                + Option.AUTO_COMPACTION_MODE.flag()
                + " to periodic");
      }
      return HistoryRetention.ofRevisions(Long.parseLong(setting.value()));
    }
    long millis =
        isNumber ? Long.parseLong(setting.value()) * HOUR_MILLIS : durationMillis(setting);
    if (millis > Command.TTL_MAX_MILLIS) {
      throw setting.wrong("out of range", "specify a shorter time");
    }
    return HistoryRetention.ofMillis(millis);
  }

  private static long durationMillis(Setting setting) throws ConfigurationException {
    return Quantities.millis(setting.value())
        .orElseThrow(
            () -> setting.wrong("not a duration", "use 30m, 1h or 1h30m, or a number of hours"));
  }
}
