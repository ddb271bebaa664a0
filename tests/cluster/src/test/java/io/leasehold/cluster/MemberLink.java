package io.leasehold.cluster;

import io.leasehold.harness.Conditions;
import io.leasehold.harness.MemberProcess;
import io.leasehold.sockets.HostPort;
import io.leasehold.sockets.TcpRelay;
import java.io.IOException;
import java.time.Duration;

/** Connects a program to a member through a link that a test can impair. Thread-safe. */
final class MemberLink implements AutoCloseable {
  private static final Duration SILENCE_MAX = Duration.ofMinutes(3);

  enum State {
    HEALTHY,
    /** Holds all bytes back, and keeps the connections open. */
    SILENT,
    /** Breaks a connection at its next bytes. */
    BROKEN,
    /** Delivers a request, and breaks the connection in place of the answer. */
    LOSES_ANSWERS
  }

  volatile State state = State.HEALTHY;
  volatile Duration answerDelay = Duration.ZERO;

  private final HostPort target;
  private final TcpRelay relay;

  MemberLink(MemberProcess member) {
    target = new HostPort("127.0.0.1", member.clientPort());
    relay = new TcpRelay(new HostPort("127.0.0.1", 0), Connection::new);
  }

  String endpoint() {
    return "127.0.0.1:" + relay.port();
  }

  @Override
  public void close() {
    state = State.BROKEN;
    relay.close();
  }

  private final class Connection implements TcpRelay.Filter {
    @Override
    public HostPort target() {
      return target;
    }

    @Override
    public boolean passes(boolean isFromCaller, byte[] bytes, int length) throws IOException {
      Conditions.await("the end of the silence", SILENCE_MAX, () -> state != State.SILENT);
      State now = state;
      if (now == State.BROKEN || (now == State.LOSES_ANSWERS && !isFromCaller)) {
        throw new IOException("the link is broken");
      }
      return true;
    }

    @Override
    public Duration delay(boolean isFromCaller) {
      return isFromCaller ? Duration.ZERO : answerDelay;
    }
  }
}
