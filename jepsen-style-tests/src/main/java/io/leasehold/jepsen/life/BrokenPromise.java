package io.leasehold.jepsen.life;

import io.leasehold.jepsen.check.Property;
import io.leasehold.jepsen.check.Ruling;
import io.leasehold.jepsen.check.Verdict;
import java.util.List;
import java.util.Map;

/** Ends a life-cycle run because the cluster violated a property. */
final class BrokenPromise extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final Property property;

  BrokenPromise(Property property, String message) {
    super(message);
    this.property = property;
  }

  Verdict verdict() {
    return new Verdict(
        property, Ruling.VIOLATED, String.valueOf(getMessage()), List.of(), Map.of());
  }
}
