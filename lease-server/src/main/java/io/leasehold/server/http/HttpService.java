package io.leasehold.server.http;

/** Serves requests over HTTP/1.1. Called on event loops; must not block. */
@FunctionalInterface
public interface HttpService {
  /**
   * Begins to serve a request, of which only the head was read. The answer may be given at once or
   * later.
   *
   * @return the listener for the body; {@link HttpExchange#SKIPS_BODY} where none is needed
   */
  HttpExchange.Listener begin(HttpExchange exchange);
}
