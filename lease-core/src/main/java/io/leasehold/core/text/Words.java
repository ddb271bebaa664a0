package io.leasehold.core.text;

import java.util.List;
import java.util.Locale;

/** Formats counts, durations and lists in English, and marks shortened text. Stateless. */
public final class Words {
  /** Ends text that was shortened. */
  public static final String ELLIPSIS = "…";

  private Words() {}

  /** Returns "1 lease" or "2,000 leases". */
  public static String count(long number, String noun) {
    return count(number, noun, noun + "s");
  }

  /** Returns the number, followed by the singular or the plural: "1 client is", "2 clients are". */
  public static String count(long number, String singular, String plural) {
    return number(number) + " " + (number == 1 ? singular : plural);
  }

  /** Returns a number with thousands separators. */
  public static String number(long number) {
    return String.format(Locale.ROOT, "%,d", number);
  }

  /** Returns "300 ms", "1.5 s", "20 min" or "3 h". */
  public static String duration(long millis) {
    if (millis < 1000) {
      return millis + " ms";
    }
    if (millis < 120_000) {
      return String.format(Locale.ROOT, "%.1f s", millis / 1000.0);
    }
    long minutes = millis / 60_000;
    return minutes < 120 ? minutes + " min" : minutes / 60 + " h";
  }

  /** Returns "a", "a and b" or "a, b and c". */
  public static String list(List<String> items) {
    int last = items.size() - 1;
    return last < 1
        ? String.join("", items)
        : String.join(", ", items.subList(0, last)) + " and " + items.get(last);
  }

  /** Returns text of at most this length, which ends with an ellipsis if it was shortened. */
  public static String shortened(String text, int length) {
    if (text.length() <= length) {
      return text;
    }
    int end = length - ELLIPSIS.length();
    return text.substring(0, Character.isLowSurrogate(text.charAt(end)) ? end - 1 : end) + ELLIPSIS;
  }
}
