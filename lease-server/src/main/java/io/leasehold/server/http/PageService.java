package io.leasehold.server.http;

import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves {@link Pages}, such as metrics and health checks, to HTTP GET requests. A body, which some
 * clients send with them, is skipped.
 */
public final class PageService implements HttpService {
  private static final Logger LOG = LoggerFactory.getLogger(PageService.class);

  private final Pages pages;

  public PageService(Pages pages) {
    this.pages = pages;
  }

  @Override
  public HttpExchange.Listener begin(HttpExchange exchange) {
    Pages.Source source = pages.at(exchange.path());
    if (source == null) {
      exchange.send(Page.text(HttpResponseStatus.NOT_FOUND.code(), pages.nothingHere()));
    } else if (!exchange.request().method().equals(HttpMethod.GET)) {
      exchange.headers().set(HttpHeaderNames.ALLOW, HttpMethod.GET.name());
      exchange.send(Page.text(HttpResponseStatus.METHOD_NOT_ALLOWED.code(), "only GET\n"));
    } else {
      var unused =
          source
              .get(exchange.query())
              .whenComplete(
                  (page, failure) ->
                      exchange
                          .channel()
                          .eventLoop()
                          .execute(() -> answer(exchange, page, failure)));
    }
    return HttpExchange.SKIPS_BODY;
  }

  private static void answer(
      HttpExchange exchange, @Nullable Page page, @Nullable Throwable failure) {
    if (page == null) {
      LOG.error("a page failed unexpectedly", failure);
      exchange.send(
          Page.text(
              HttpResponseStatus.INTERNAL_SERVER_ERROR.code(),
              "internal error, see the member's log\n"));
    } else {
      exchange.send(page);
    }
  }
}
