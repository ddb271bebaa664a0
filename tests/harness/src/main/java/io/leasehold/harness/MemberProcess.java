package io.leasehold.harness;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.leasehold.api.etcdserverpb.CompactionRequest;
import io.leasehold.api.etcdserverpb.HashRequest;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.LeaseGrantRequest;
import io.leasehold.api.etcdserverpb.LeaseGrantResponse;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseRevokeRequest;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.StatusRequest;
import io.leasehold.api.etcdserverpb.StatusResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Manages one member's process, its files and a connection to it. Test thread only. */
public final class MemberProcess implements Reachable, AutoCloseable {

  private static final long CALL_SECONDS_MAX = 10;

  private Server server;
  private final String name;
  private final String host;
  private final int clientPort;
  private final Path dataDirectory;
  private final Path log;
  private final String heap;
  private final List<String> arguments;
  private final List<String> jvmOptions = new ArrayList<>();
  private volatile ManagedChannel channel;
  private final ServerProcess process;

  public MemberProcess(
      Server server,
      String name,
      String host,
      int clientPort,
      Path home,
      String heap,
      List<String> arguments) {
    this.server = server;
    this.name = name;
    this.host = host;
    this.clientPort = clientPort;
    this.dataDirectory = home.resolve(name);
    this.log = home.resolve(name + ".log");
    this.heap = heap;
    this.process = new ServerProcess(name, List.of(), Map.of(), log);
    this.arguments = new ArrayList<>(arguments);
    this.arguments.addAll(List.of("--name", name, "--data-dir", dataDirectory.toString()));
    this.channel = builder().usePlaintext().build();
  }

  private NettyChannelBuilder builder() {
    return NettyChannelBuilder.forAddress(host.replaceAll("[\\[\\]]", ""), clientPort)
        .maxInboundMessageSize(1 << 28);
  }

  /** Reconnects, and uses TLS from now on. */
  public void speakTls(SslContext tls) {
    ManagedChannel former = channel;
    channel = builder().sslContext(tls).build();
    former.shutdownNow();
  }

  public String name() {
    return name;
  }

  public String endpoint() {
    return host + ":" + clientPort;
  }

  public int clientPort() {
    return clientPort;
  }

  /** Returns the process's number; 0 when it does not run. */
  public long pid() {
    return process.isRunning() ? process.pid() : 0;
  }

  @Override
  public ManagedChannel channel() {
    return channel;
  }

  public Path dataDirectory() {
    return dataDirectory;
  }

  /** Has the member run another program, from its next start on. */
  public void runBy(Server other) {
    server = other;
  }

  /** Gives the member another value of a flag that it has, from its next start on. */
  public void set(String flag, String value) {
    arguments.set(valueAt(flag), value);
  }

  /** Gives the member a flag that it does not have, from its next start on. */
  public void add(String flag, String value) {
    arguments.addAll(List.of(flag, value));
  }

  /** Has the member resolve host names by a file, which may change, from its next start on. */
  public void resolveBy(Path hosts) {
    jvmOptions.add("-Djdk.net.hosts.file=" + hosts);
  }

  /** Returns the value of a flag that the member has. */
  public String setting(String flag) {
    return arguments.get(valueAt(flag));
  }

  private int valueAt(String flag) {
    int at = arguments.indexOf(flag);
    if (at < 0) {
      throw new IllegalArgumentException(name + " has no " + flag);
    }
    return at + 1;
  }

  /** Starts the process, with further server arguments, and returns at once. */
  public void start(String... further) {
    List<String> all = new ArrayList<>(arguments);
    all.addAll(List.of(further));
    List<String> command = new ArrayList<>(server.command(heap, all));
    command.addAll(1, jvmOptions);
    process.start(command);
    channel.resetConnectBackoff();
  }

  @Override
  public boolean isRunning() {
    return process.isRunning();
  }

  /** As a crash would: no signal handler, no flush. */
  public void kill() {
    process.kill();
  }

  /** In good order. Returns the exit code. */
  public int stop() {
    return process.stop();
  }

  /** Stops the process where it is; its sockets stay open. */
  public void freeze() {
    process.pause();
  }

  /** Lets a frozen process go on. */
  public void thaw() {
    process.resume();
  }

  /** Waits until the process has ended and returns its exit code. */
  public int awaitExit() {
    return process.awaitExit();
  }

  /** Deletes everything the member has on disk. */
  public void wipe() {
    Directories.delete(dataDirectory);
  }

  public LeaseGrpc.LeaseBlockingStub leases() {
    return LeaseGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS);
  }

  public KVGrpc.KVBlockingStub keys() {
    return KVGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS);
  }

  /** Grants a lease; the ID 0 lets the member choose one. */
  public LeaseGrantResponse grant(long leaseId, long ttlSeconds) {
    return leases()
        .leaseGrant(LeaseGrantRequest.newBuilder().setID(leaseId).setTTL(ttlSeconds).build());
  }

  /** Revokes a lease and returns the revision. */
  public long revoke(long leaseId) {
    return leases()
        .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(leaseId).build())
        .getHeader()
        .getRevision();
  }

  public LeaseTimeToLiveResponse timeToLive(long leaseId, boolean withKeys) {
    return leases()
        .leaseTimeToLive(
            LeaseTimeToLiveRequest.newBuilder().setID(leaseId).setKeys(withKeys).build());
  }

  /** Compacts the history of keys, waits until it is deleted, and returns the current revision. */
  public long compact(long revision) {
    return keys()
        .compact(CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build())
        .getHeader()
        .getRevision();
  }

  public StatusResponse status() {
    channel.resetConnectBackoff();
    return maintenance().status(StatusRequest.getDefaultInstance());
  }

  private MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
    return MaintenanceGrpc.newBlockingStub(channel).withDeadlineAfter(2, TimeUnit.SECONDS);
  }

  /** The state's hash with the applied index it belongs to. */
  public record StateAt(long appliedIndex, int hash) {}

  /** Returns the hash of the state, or null when the index moved meanwhile. */
  public @Nullable StateAt stateHash() {
    long before = status().getRaftAppliedIndex();
    int hash = maintenance().hash(HashRequest.getDefaultInstance()).getHash();
    return before == status().getRaftAppliedIndex() ? new StateAt(before, hash) : null;
  }

  public String logText() {
    try {
      return Files.exists(log) ? Files.readString(log) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public String lastLines() {
    return process.lastLines();
  }

  @Override
  public void close() {
    channel.shutdownNow();
    if (isRunning()) {
      kill();
    }
  }
}
