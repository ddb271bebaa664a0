package io.leasehold.client;

import java.time.Duration;
import java.util.Optional;

/**
 * Asks a holder to finish its step and release.
 *
 * @param by the user that asked, or else its address
 * @param within the deadline, counted from when the request was made. After it the holder loses its
 *     whole lease
 */
public record HandOverRequest(String reason, String by, Optional<Duration> within) {}
