package io.leasehold.server.config;

/**
 * Holds the settings of connections to the client port.
 *
 * @param callsMax concurrent gRPC calls on one connection
 * @param pingMillis how long a client may be silent before it is pinged; 0 for no pings
 * @param pingTimeoutMillis how long it may take to answer
 * @param servesJson whether the JSON gateway and the console are served
 */
public record ClientConnections(
    int callsMax, long pingMillis, long pingTimeoutMillis, boolean servesJson) {}
