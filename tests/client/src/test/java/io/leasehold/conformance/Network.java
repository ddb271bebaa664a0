package io.leasehold.conformance;

import io.leasehold.harness.Conditions;
import io.leasehold.harness.MemberProcess;
import io.leasehold.sockets.HostPort;
import io.leasehold.sockets.TcpRelay;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Relays one client's connections to the members, and can cut them all. Any thread. */
final class Network implements Closeable {
  /** Far above a client's margin for clock drift, and below its timeout for a renewal. */
  private static final Duration LAST_ANSWER_DELAY = Duration.ofMillis(250);

  private static final Duration LAST_ANSWER_MAX = Duration.ofSeconds(1);

  private final List<TcpRelay> ports = new ArrayList<>();

  /** Null while the network is whole; completes with the time of the last request. */
  private volatile CompletableFuture<Long> cut;

  private volatile HostPort lastAsked;
  private volatile boolean isDown;
  private volatile Duration answerDelay = Duration.ZERO;
  private final ByteArrayOutputStream requests = new ByteArrayOutputStream();

  /** Opens a port for each list of members, whose connections go to these in turn. */
  Network(List<List<MemberProcess>> targets) {
    targets.forEach(members -> open(members.stream().map(it -> it.machine().client()).toList()));
  }

  /** Opens a port for each address. */
  static Network to(List<HostPort> addresses) {
    Network network = new Network(List.of());
    addresses.forEach(address -> network.open(List.of(address)));
    return network;
  }

  private void open(List<HostPort> targets) {
    AtomicInteger turn = new AtomicInteger();
    ports.add(
        new TcpRelay(
            new HostPort("127.0.0.1", 0),
            () -> filterTo(targets.get(turn.getAndIncrement() % targets.size()))));
  }

  void delayAnswers(Duration delay) {
    answerDelay = delay;
  }

  String endpoints() {
    return String.join(",", ports.stream().map(it -> "127.0.0.1:" + it.port()).toList());
  }

  HostPort lastAsked() {
    return lastAsked;
  }

  /** Passes one more request, answers it late, and then drops all. Returns when it was passed. */
  long cutAfterNextRequest() {
    cut = new CompletableFuture<>();
    return cut.join();
  }

  /** Returns all that the clients have sent. */
  String requests() {
    return requests.toString(StandardCharsets.ISO_8859_1);
  }

  void setDown(boolean isDown) {
    this.isDown = isDown;
    heal();
  }

  void heal() {
    ports.forEach(port -> port.disconnect(filter -> true));
    cut = null;
  }

  private TcpRelay.Filter filterTo(HostPort member) {
    return new TcpRelay.Filter() {
      @Override
      public HostPort target() {
        return member;
      }

      @Override
      public Duration delay(boolean isFromCaller) {
        return isFromCaller ? Duration.ZERO : answerDelay;
      }

      @Override
      public boolean passes(boolean isFromCaller, byte[] bytes, int length) {
        if (isDown) {
          return false;
        }
        if (isFromCaller && length > 0) {
          requests.write(bytes, 0, length);
        }
        return length > 0 && (isFromCaller ? passesRequest(member) : passesAnswer());
      }
    };
  }

  private boolean passesRequest(HostPort member) {
    lastAsked = member;
    CompletableFuture<Long> planned = cut;
    return planned == null || planned.complete(System.nanoTime());
  }

  private boolean passesAnswer() {
    CompletableFuture<Long> planned = cut;
    if (planned == null || !planned.isDone()) {
      return true;
    }
    long sinceNanos = System.nanoTime() - planned.join();
    Conditions.letPass(LAST_ANSWER_DELAY.minusNanos(sinceNanos));
    return sinceNanos < LAST_ANSWER_MAX.toNanos();
  }

  @Override
  public void close() {
    ports.forEach(TcpRelay::close);
  }
}
