package io.leasehold.jepsen.history;

/**
 * Records the end of a watch.
 *
 * @param compactRevision set if the server cancelled it because of compaction, else 0
 * @param reason the server's or connection's message; empty if the client cancelled
 */
public record WatchClosed(long stream, long compactRevision, String reason, long atNanos)
    implements Entry {}
