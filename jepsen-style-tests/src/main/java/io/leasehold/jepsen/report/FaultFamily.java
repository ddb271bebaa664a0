package io.leasehold.jepsen.report;

import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Classifies faults into the categories that a report's plots distinguish, such as partitions,
 * pauses and disk faults. Each has a colour in page.css. Public for the templates.
 */
public enum FaultFamily {
  GONE("KILL|STOP|RESTART|REPLACE|GROW|LAGGING", "a member is killed, restarted, added or removed"),
  WRONG_TIME("CLOCK", "a clock is wrong"),
  HINDERED("LINK", "what members send gets lost, or comes slowly or late"),
  FROZEN("PAUSE|SUSPEND|CPU", "a member is paused, suspended or throttled"),
  CUT("PARTITION|CUT_OFF|NAME|NEIGHBOUR", "members cannot reach each other"),
  TRANSFERRED("TRANSFER", "leadership is transferred"),
  DAMAGED(
      "DISK|POWER|TORN|FLIP|WAL_|WIPE",
      "a disk fails or is slow, or what was stored is damaged or lost"),
  OTHER("", "another fault");

  private final Pattern kinds;
  private final String words;

  FaultFamily(String kinds, String words) {
    this.kinds = Pattern.compile(kinds);
    this.words = words;
  }

  /** Returns the first family with a keyword in the kind's name. */
  public static FaultFamily of(String kind) {
    String name = kind.toUpperCase(Locale.ROOT);
    return Arrays.stream(values())
        .filter(family -> family.kinds.matcher(name).find())
        .findFirst()
        .orElse(OTHER);
  }

  public String words() {
    return words;
  }
}
