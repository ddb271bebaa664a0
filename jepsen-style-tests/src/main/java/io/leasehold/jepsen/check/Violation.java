package io.leasehold.jepsen.check;

import io.leasehold.jepsen.trace.Entry;
import java.util.List;

/**
 * Holds one proof, from the trace of a fault run, that a property does not hold.
 *
 * @param proof the recorded lines that cannot all be true of a correct cluster
 */
public record Violation(String message, List<Entry> proof) {
  public Violation {
    proof = List.copyOf(proof);
  }
}
