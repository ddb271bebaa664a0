package io.leasehold.conformance;

import io.leasehold.sockets.FreePorts;
import io.leasehold.sockets.HostPort;
import io.leasehold.sockets.TcpRelay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Puts members behind one DNS name, each with a loopback address that a rollout replaces. One
 * thread.
 */
final class Pods implements AutoCloseable {
  static final String NAME = "members.leasehold.test";

  /** Stands for the 30 seconds for which a JVM caches a name by default. */
  static final Duration CACHE = Duration.ofSeconds(3);

  private final Path hosts;
  private final int port;
  private final List<TcpRelay> relays = new ArrayList<>();

  /**
   * The member behind each address that answers. Other addresses accept connections, and stay
   * silent.
   */
  private final Map<String, HostPort> running = new ConcurrentHashMap<>();

  Pods(Path hosts, List<HostPort> members) throws IOException {
    this.hosts = hosts;
    this.port = FreePorts.run(1);
    for (HostPort member : members) {
      start(member);
    }
  }

  /** Starts a client that looks the name up in a hosts file. */
  Adapter client(Adapter.Language language, Path file) {
    String jvm = "'-Djdk.net.hosts.file=" + file + "' -Dsun.net.inetaddr.ttl=" + CACHE.toSeconds();
    return new Adapter(
        language,
        "client",
        NAME + ":" + port,
        Map.of("ADAPTER_HOSTS", file.toString(), "JAVA_TOOL_OPTIONS", jvm));
  }

  List<String> addresses() {
    return running.keySet().stream().sorted().toList();
  }

  /** Gives a member an address that was never used. */
  void start(HostPort member) throws IOException {
    String address = "127.0.1." + (10 + relays.size());
    relays.add(new TcpRelay(new HostPort(address, port), () -> filter(address, member)));
    running.put(address, member);
    publish();
  }

  /** Silences an address, and returns its member. */
  HostPort stop(String address) throws IOException {
    HostPort member = running.remove(address);
    publish();
    return member;
  }

  /** Breaks all connections. */
  void disconnect() {
    relays.forEach(relay -> relay.disconnect(filter -> true));
  }

  private void publish() throws IOException {
    Path next = Path.of(hosts + ".next");
    Files.write(next, addresses().stream().map(address -> address + " " + NAME).toList());
    Files.move(next, hosts, StandardCopyOption.ATOMIC_MOVE);
  }

  private TcpRelay.Filter filter(String address, HostPort member) {
    return new TcpRelay.Filter() {
      @Override
      public HostPort target() {
        return member;
      }

      @Override
      public boolean passes(boolean isFromCaller, byte[] bytes, int length) {
        return running.containsKey(address);
      }
    };
  }

  @Override
  public void close() {
    relays.forEach(TcpRelay::close);
  }
}
