package io.leasehold.bench.wide;

import java.util.Locale;

/**
 * Names what grows between a feature's two measurements, and gives its small size. Inputs are
 * measured in this order, so the member and the clients are warm before the single lock.
 */
enum Input {
  CALLERS("callers", 2),
  HOLDERS("other holders", 2),
  LOCKS("locks", 2),
  VALUE("bytes", 100),
  PUTS("puts", 30),
  GETS("gets", 10),
  KEYS("keys", 100),
  OTHER_LOCKS("other locks held", 2),
  NONE("", 0),
  LEASES("leases", 6),
  LISTED_LOCKS("locks", 100),
  SAVED_KEYS("keys of 256 bytes", 1000);

  static final int GROWTH = 100;

  private final String unit;
  private final int small;

  Input(String unit, int small) {
    this.unit = unit;
    this.small = small;
  }

  int small() {
    return small;
  }

  /** Returns whether this is the state of a client that goes on running between its calls. */
  boolean isClientState() {
    return this == OTHER_LOCKS || this == HOLDERS;
  }

  String describe() {
    return this == NONE ? "" : String.format(Locale.ROOT, "%,d %s", small, unit);
  }
}
