package io.leasehold.tls.port;

/**
 * Chooses between TLS and plain text for the connections to one member, while a cluster changes
 * from one to the other. Any thread.
 *
 * <p>A member that prefers TLS uses plain text only after the other has answered in plain text. A
 * migrating port accepts plain text, so after any other failure the choice would never be undone.
 */
final class PeerTlsChoice {
  private final boolean prefersTls;
  private final boolean mayChange;
  private volatile boolean isTls;

  /**
   * @param prefersTls what to try first
   * @param mayChange whether the other may be tried as well
   */
  PeerTlsChoice(boolean prefersTls, boolean mayChange) {
    this.prefersTls = prefersTls;
    this.mayChange = mayChange;
    this.isTls = prefersTls;
  }

  boolean isTls() {
    return isTls;
  }

  void handshakeFailed(boolean isAnsweredInPlainText) {
    if (mayChange && (isAnsweredInPlainText || !prefersTls)) {
      isTls = false;
    }
  }

  /** Records that a connection in plain text closed unanswered, as it does at a port for TLS. */
  void plainTextFailed() {
    if (mayChange) {
      isTls = true;
    }
  }
}
