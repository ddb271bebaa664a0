package io.leasehold.conformance;

import static io.leasehold.conformance.Adapter.SOON;

import io.leasehold.harness.MemberProcess;
import io.leasehold.sockets.HostPort;
import io.leasehold.sockets.TcpRelay;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Relays one client's connections to the members, measures them, and lets chosen ones hang. Any
 * thread.
 */
final class Tap implements AutoCloseable {
  /** Describes a request that names the observed lease. */
  record Renewal(long nanos, HostPort member) {}

  private final List<TcpRelay> relays;
  private final List<Connection> connections = new CopyOnWriteArrayList<>();
  private final BlockingQueue<Renewal> renewals = new LinkedBlockingQueue<>();
  private final Map<HostPort, Long> bytesMoved = new ConcurrentHashMap<>();
  private final AtomicBoolean hasPassedRenewal = new AtomicBoolean();

  /** The observed lease's ID in JSON and in protobuf. */
  private volatile List<String> leaseForms = List.of();

  Tap(List<MemberProcess> members) {
    relays =
        members.stream()
            .map(
                it -> new TcpRelay(new HostPort("127.0.0.1", 0), () -> open(it.machine().client())))
            .toList();
  }

  private Connection open(HostPort member) {
    Connection connection = new Connection(member);
    connections.add(connection);
    return connection;
  }

  String endpoints() {
    return String.join(",", relays.stream().map(it -> "127.0.0.1:" + it.port()).toList());
  }

  long bytesMoved() {
    return bytesMoved.values().stream().mapToLong(Long::longValue).sum();
  }

  long bytesMoved(MemberProcess member) {
    return bytesMoved.getOrDefault(member.machine().client(), 0L);
  }

  /** Passes the next renewal of a lease. Each later renewal hangs, with its connection. */
  void passOneRenewal(long leaseId) {
    byte[] fixed =
        ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(leaseId).array();
    leaseForms = List.of(Long.toString(leaseId), new String(fixed, StandardCharsets.ISO_8859_1));
  }

  Renewal nextRenewal() throws InterruptedException {
    return Objects.requireNonNull(
        renewals.poll(SOON.toSeconds(), TimeUnit.SECONDS), "no renewal came");
  }

  /** Lets the connections hang that are open now. */
  void hang() {
    connections.forEach(connection -> connection.hangs = true);
  }

  @Override
  public void close() {
    relays.forEach(TcpRelay::close);
  }

  private final class Connection implements TcpRelay.Filter {
    private final HostPort member;
    volatile boolean hangs;

    Connection(HostPort member) {
      this.member = member;
    }

    @Override
    public HostPort target() {
      return member;
    }

    @Override
    public boolean passes(boolean isFromCaller, byte[] bytes, int length) {
      String text = new String(bytes, 0, Math.max(0, length), StandardCharsets.ISO_8859_1);
      bytesMoved.merge(member, (long) text.length(), Long::sum);
      if (isFromCaller && leaseForms.stream().anyMatch(text::contains)) {
        renewals.add(new Renewal(System.nanoTime(), member));
        if (hasPassedRenewal.getAndSet(true)) {
          hangs = true;
        }
      }
      return !hangs;
    }
  }
}
