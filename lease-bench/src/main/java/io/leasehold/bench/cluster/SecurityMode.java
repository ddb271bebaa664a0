package io.leasehold.bench.cluster;

/** Selects the authentication that benchmarked members require of clients. */
public enum SecurityMode {
  /** Nothing, in plain text. */
  OPEN(""),
  /** Mutual TLS, for clients as well as between members. */
  TLS("mutual TLS"),
  /** A certificate that names a user with the required permissions. */
  USERS("mutual TLS, users");

  private final String inWords;

  SecurityMode(String inWords) {
    this.inWords = inWords;
  }

  /** Returns the description used in results; empty without security. */
  public String inWords() {
    return inWords;
  }
}
