package io.leasehold.server.config;

/**
 * Holds the settings that bound the size of the state.
 *
 * @param quotaBytes size of the state on disk beyond which nothing is written; {@link
 *     Long#MAX_VALUE} for no limit
 * @param historyRetention key history that automatic compaction retains
 */
public record SpaceSettings(long quotaBytes, HistoryRetention historyRetention) {}
