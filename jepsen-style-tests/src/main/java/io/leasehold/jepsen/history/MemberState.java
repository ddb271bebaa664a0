package io.leasehold.jepsen.history;

/**
 * Records the status that one member reported. The values are consistent: the digest covers the
 * state at the applied index.
 *
 * @param leader whether it considered itself leader of the term
 * @param leases lease count; -1 if not reported
 * @param digest empty if not reported
 */
public record MemberState(
    String node,
    long atNanos,
    long term,
    boolean leader,
    long appliedIndex,
    long revision,
    long leases,
    String digest)
    implements Entry {}
