package io.leasehold.server.config;

import java.util.List;

/**
 * Holds the settings of the client port and its connections.
 *
 * @param listenUrls at least one
 * @param guessesAdvertisedHost whether an address of this machine has replaced a wildcard in them
 * @param callsMax concurrent gRPC calls on one connection
 * @param pingMillis how long a client may be silent before it is pinged; 0 for no pings
 * @param pingTimeoutMillis how long it may take to answer
 * @param servesJson whether the JSON gateway and the console are served
 */
public record ClientPortSettings(
    List<HttpUrl> listenUrls,
    List<HttpUrl> advertisedUrls,
    boolean guessesAdvertisedHost,
    int callsMax,
    long pingMillis,
    long pingTimeoutMillis,
    boolean servesJson) {
  public ClientPortSettings {
    listenUrls = List.copyOf(listenUrls);
    advertisedUrls = List.copyOf(advertisedUrls);
  }
}
