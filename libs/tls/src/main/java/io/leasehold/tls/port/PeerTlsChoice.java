package io.leasehold.tls.port;

/**
 * Chooses between TLS and plain text for the connections to one member, while a cluster changes
 * from one to the other. Any thread.
 *
 * <p>A connection uses the preferred mode, unless the last one ended because the member refused
 * that mode. A migrating port accepts both modes, so no refusal would undo a lasting choice.
 */
final class PeerTlsChoice {
  /** How a connection ended. */
  enum Ending {
    /** The member answered the handshake in plain text. */
    TLS_REFUSED,
    /** The member closed a connection in plain text without an answer, as a port for TLS does. */
    PLAIN_TEXT_REFUSED,
    OTHER
  }

  private final boolean prefersTls;
  private final boolean mayChange;
  private volatile boolean isTls;

  /**
   * @param prefersTls what to try first
   * @param mayChange whether the other mode may be tried as well
   */
  PeerTlsChoice(boolean prefersTls, boolean mayChange) {
    this.prefersTls = prefersTls;
    this.mayChange = mayChange;
    this.isTls = prefersTls;
  }

  boolean isTls() {
    return isTls;
  }

  void connectionEnded(Ending ending) {
    if (mayChange) {
      isTls =
          switch (ending) {
            case TLS_REFUSED -> false;
            case PLAIN_TEXT_REFUSED -> true;
            case OTHER -> prefersTls;
          };
    }
  }
}
