package io.leasehold.core.state;

/**
 * Records the last release of a lock's key.
 *
 * @param keyHash the first bytes of the key's SHA-256
 * @param sequence orders the records by age
 * @param token of the key that was deleted; 0 if none was
 * @param attempt the highest that the release ended
 */
public record ReleaseRecord(long keyHash, long sequence, long token, long attempt) {}
