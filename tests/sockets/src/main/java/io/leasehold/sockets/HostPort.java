package io.leasehold.sockets;

import java.net.InetSocketAddress;

/** Holds the host and port on which a member listens. */
public record HostPort(String host, int port) {
  @Override
  public String toString() {
    return host + ":" + port;
  }

  public String url() {
    return url(false);
  }

  public String url(boolean isSecured) {
    return (isSecured ? "https://" : "http://") + this;
  }

  public InetSocketAddress address() {
    return new InetSocketAddress(host, port);
  }
}
