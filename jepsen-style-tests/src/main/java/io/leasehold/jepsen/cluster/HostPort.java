package io.leasehold.jepsen.cluster;

/** Holds the host and port on which a member of a fault run listens. */
public record HostPort(String host, int port) {
  @Override
  public String toString() {
    return host + ":" + port;
  }

  public String url() {
    return url(false);
  }

  String url(boolean isSecured) {
    return (isSecured ? "https://" : "http://") + this;
  }
}
