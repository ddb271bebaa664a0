package io.leasehold.server.http;

/**
 * Holds the status, content type and body of a complete HTTP response, such as a health check,
 * metrics or a console file.
 */
public record Page(int status, String contentType, String body) {
  private static final String TEXT = "text/plain; charset=utf-8";
  private static final int OK = 200;

  public static Page text(int status, String body) {
    return new Page(status, TEXT, body);
  }

  public static Page json(int status, String body) {
    return new Page(status, "application/json", body);
  }

  /** Returns a page with status 200. */
  public static Page ok(String contentType, String body) {
    return new Page(OK, contentType, body);
  }
}
