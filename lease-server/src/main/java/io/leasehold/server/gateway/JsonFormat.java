package io.leasehold.server.gateway;

import java.util.concurrent.Executor;

/**
 * Holds the JSON reader and writer that all gateway calls share.
 *
 * @param longTexts parses requests that would delay an event loop's other connections
 */
record JsonFormat(JsonReader reader, JsonWriter writer, Executor longTexts) {}
