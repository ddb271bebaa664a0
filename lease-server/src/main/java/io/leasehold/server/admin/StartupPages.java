package io.leasehold.server.admin;

import io.leasehold.server.http.Page;
import io.leasehold.server.http.Pages;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Answers health probes while a member starts, which may wait for a majority for any time, and the
 * member's own pages from then on. Any thread.
 */
public final class StartupPages implements Pages {
  private static final int OK = 200;
  private static final int UNAVAILABLE = 503;

  private volatile @Nullable Pages started;
  private volatile String detail = "";

  /** Adds to the answers for whom the start waits. */
  public void waits(String line) {
    detail = ": " + line;
  }

  /** Serves these pages from now on. */
  public void started(Pages pages) {
    started = pages;
  }

  @Override
  public @Nullable Source at(String path) {
    Pages pages = started;
    if (pages != null) {
      return pages.at(path);
    }
    Page page =
        switch (path.startsWith("/livez/") && StatusPages.checkAt(path) != null ? "/livez" : path) {
          case "/livez" -> Page.text(OK, "ok\n");
          case "/health" ->
              Page.json(UNAVAILABLE, "{\"health\":\"false\",\"reason\":\"STARTING\"}");
          default ->
              Page.text(
                  UNAVAILABLE, "[-]serving failed: the member is starting" + detail + "\nnot ok\n");
        };
    return query -> CompletableFuture.completedFuture(page);
  }

  @Override
  public String nothingHere() {
    Pages pages = started;
    return pages == null ? "the member is starting\n" : pages.nothingHere();
  }
}
