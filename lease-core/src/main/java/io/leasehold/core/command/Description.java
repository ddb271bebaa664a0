package io.leasehold.core.command;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Holds the name and labels that a lease holder sends, so that operators can identify it.
 *
 * @param name what the holder calls itself; empty for no name
 * @param labels such as {@code host}, {@code process} and {@code service}
 */
public record Description(String name, SortedMap<String, String> labels) {
  /** Maximum number of characters in a name, a label and a label's value. */
  public static final int LETTERS_MAX = 128;

  public static final int LABELS_MAX = 8;

  /** The empty description. */
  public static final Description NONE = new Description("", new TreeMap<>());

  public Description {
    labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
    if (labels.size() > LABELS_MAX) {
      throw new IllegalArgumentException("a lease with " + labels.size() + " labels");
    }
    requireShort(name);
    labels.forEach(
        (label, value) -> {
          requireShort(label);
          requireShort(value);
        });
  }

  private static void requireShort(String text) {
    if (text.length() > LETTERS_MAX) {
      throw new IllegalArgumentException(
          "a description of a lease with a text of " + text.length() + " letters");
    }
  }

  /** Returns the number of characters in the name and the labels. */
  public int length() {
    int length = name.length();
    for (Map.Entry<String, String> label : labels.entrySet()) {
      length += label.getKey().length() + label.getValue().length();
    }
    return length;
  }

  /** Returns whether the lease may use the reserve for the work of existing lock holders. */
  public boolean mayUseReserve() {
    return "true".equals(labels.get("reserve"));
  }

  /** Returns whether there is neither a name nor a label. */
  public boolean isEmpty() {
    return name.isEmpty() && labels.isEmpty();
  }
}
