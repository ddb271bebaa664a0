package io.leasehold.server.http;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Maps an HTTP path to the status or metrics page served there. Called on event loops; must not
 * block.
 */
public interface Pages {
  /** Returns the page source for a path, or null if there is none. */
  @Nullable Source at(String path);

  /** Returns the response text for an unknown path: one line, with its newline. */
  String nothingHere();

  interface Source {
    /**
     * Starts rendering the page.
     *
     * @param query the query string, still encoded; empty if there is none
     */
    CompletableFuture<Page> get(String query);
  }
}
