package io.leasehold.tls.port;

/**
 * Chooses between TLS and plain text for the connections to one member. While a cluster changes
 * from one to the other, a connection rejected in one mode is retried in the other. Any thread.
 */
final class PeerTlsChoice {
  private final boolean mayChange;
  private volatile boolean isTls;

  /**
   * @param isTls what to try first
   * @param mayChange whether the other may be tried as well
   */
  PeerTlsChoice(boolean isTls, boolean mayChange) {
    this.isTls = isTls;
    this.mayChange = mayChange;
  }

  boolean isTls() {
    return isTls;
  }

  /** Records that a connection closed before the member sent a valid response. */
  void failed(boolean withTls) {
    if (mayChange && isTls == withTls) {
      isTls = !withTls;
    }
  }
}
