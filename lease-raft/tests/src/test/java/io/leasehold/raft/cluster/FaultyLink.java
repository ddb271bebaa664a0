package io.leasehold.raft.cluster;

import io.leasehold.sockets.HostPort;
import io.leasehold.sockets.TcpRelay;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Stands between one member's peer port and the other members, and injects faults. Any thread. */
public final class FaultyLink implements AutoCloseable {
  private final TcpRelay relay = new TcpRelay(new HostPort("127.0.0.1", 0), Filter::new);
  private volatile int targetPort;
  private volatile long bytesPerSecond;
  private boolean stalled;
  private long bytesLeft = Long.MAX_VALUE;

  public FaultyLink(int targetPort) {
    this.targetPort = targetPort;
  }

  public int port() {
    return relay.port();
  }

  /** Lets new connections go to another port, as a DNS name does when a member moves. */
  public void pointAt(int port) {
    targetPort = port;
  }

  /** Closes all connections; new ones are served. */
  public void cut() {
    relay.disconnect(filter -> true);
  }

  /** Closes all connections and every new one, until healed. */
  public void refuse() {
    refuseAfter(-1);
    cut();
  }

  /** As {@link #refuse}, once so many more bytes have passed. */
  public synchronized void refuseAfter(long bytes) {
    bytesLeft = bytes;
  }

  public synchronized boolean isRefusing() {
    return bytesLeft < 0;
  }

  /** Holds all bytes back without closing anything, until healed. */
  public synchronized void stall() {
    stalled = true;
  }

  /** Limits each connection to so many bytes a second in each direction; 0 for no limit. */
  public void narrow(long rate) {
    bytesPerSecond = rate;
  }

  /** Ends refusing and stalling. */
  public synchronized void heal() {
    bytesLeft = Long.MAX_VALUE;
    stalled = false;
    notifyAll();
  }

  private synchronized void carry(int bytes) throws InterruptedException {
    while (stalled) {
      wait();
    }
    bytesLeft -= bytes;
    if (isRefusing()) {
      cut();
    }
  }

  @Override
  public void close() {
    relay.close();
    heal();
  }

  private final class Filter implements TcpRelay.Filter {
    @Override
    public HostPort target() throws IOException {
      if (isRefusing()) {
        throw new IOException("refused");
      }
      return new HostPort("127.0.0.1", targetPort);
    }

    @Override
    public boolean passes(boolean isFromCaller, byte[] bytes, int length)
        throws InterruptedException {
      if (length > 0) {
        carry(length);
        long rate = bytesPerSecond;
        TimeUnit.MICROSECONDS.sleep(rate == 0 ? 0 : length * 1_000_000L / rate);
      }
      return true;
    }
  }
}
