package io.leasehold.tls;

/** Reports a file that TLS cannot use. The message is one line that names the file. */
public final class TlsException extends Exception {
  private static final long serialVersionUID = 1;

  public TlsException(String message) {
    super(message, null, false, false);
  }
}
