package io.leasehold.server.http;

/** Holds one HTTP/1.1 response. */
public record Page(int status, String contentType, String body) {
  private static final String TEXT = "text/plain; charset=utf-8";
  private static final int OK = 200;

  /** Returns a page of text. */
  public static Page text(int status, String body) {
    return new Page(status, TEXT, body);
  }

  /** Returns a page of JSON. */
  public static Page json(int status, String body) {
    return new Page(status, "application/json", body);
  }

  /** Returns a page for a request that worked. */
  public static Page ok(String contentType, String body) {
    return new Page(OK, contentType, body);
  }
}
