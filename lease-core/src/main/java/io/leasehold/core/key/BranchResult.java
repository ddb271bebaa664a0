package io.leasehold.core.key;

import java.util.List;

/**
 * Holds the response of a successful transaction: which branch ran, and the result of each
 * operation.
 *
 * @param succeeded whether all comparisons held
 * @param results one for each operation of the branch that ran
 */
public record BranchResult(boolean succeeded, List<TxnOpResult> results) {
  public BranchResult {
    results = List.copyOf(results);
  }
}
