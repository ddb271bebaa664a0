package io.leasehold.jepsen.history;

/** Records the final value of a member's or the harness's counter. */
public record Counter(String name, String node, long value) implements Entry {
  /** Time from process start until the members served, at the initial start. */
  public static final String START_MILLIS = "start milliseconds";
}
