package io.leasehold.client;

/**
 * Describes the leader of an election.
 *
 * @param value the value that the candidate published
 * @param fencingToken larger for every later leader
 */
public record Leader(String value, long fencingToken) {}
