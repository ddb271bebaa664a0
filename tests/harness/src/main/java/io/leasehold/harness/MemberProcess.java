package io.leasehold.harness;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.stub.ClientCalls;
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
import io.leasehold.api.etcdserverpb.MoveLeaderRequest;
import io.leasehold.api.etcdserverpb.StatusRequest;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.logs.MemberLogFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes one member, starts and ends it on its backend, and holds a connection to it. One thread
 * changes its settings. Starts and ends are serialized; queries never wait for them.
 */
public class MemberProcess implements AutoCloseable {
  private static final long CALL_SECONDS_MAX = 10;
  private static final long QUERY_SECONDS_MAX = 2;
  private static final Duration EXIT_MAX = Duration.ofSeconds(25);

  private final String name;
  private final Path log;
  private final List<String> flags = new ArrayList<>();
  private final List<String> jvmOptions = new ArrayList<>();
  private Backend backend;
  private @Nullable SslContext tls;
  private volatile Machine machine;
  private volatile Path dataDirectory;
  private volatile ManagedChannel channel;
  private volatile IntConsumer unexpectedExit = exitCode -> {};
  private volatile CompletableFuture<Integer> exit = CompletableFuture.completedFuture(0);
  private volatile boolean isFrozen;
  private boolean isClosed;

  /** Null before the first start, and once it is asked to end. */
  private volatile @Nullable Program program;

  /** Describes a member that is named like its machine, and has its data and log in a directory. */
  public MemberProcess(Backend backend, Machine machine, Path home) {
    this(
        backend,
        machine.name(),
        machine,
        home.resolve(machine.name()),
        home.resolve(machine.name() + ".log"));
  }

  protected MemberProcess(Backend backend, String name, Machine machine, Path data, Path log) {
    this.backend = backend;
    this.name = name;
    this.machine = machine;
    this.dataDirectory = data;
    this.log = log;
    this.channel = connect(machine, null);
    flags.addAll(List.of("--name", name, "--data-dir", data.toString()));
  }

  private static ManagedChannel connect(Machine to, @Nullable SslContext tls) {
    // The brackets of an IPv6 address are not allowed in a URI path.
    String address = to.client().toString().replace("[", "%5B").replace("]", "%5D");
    NettyChannelBuilder builder =
        NettyChannelBuilder.forTarget("dns:///" + address).maxInboundMessageSize(1 << 28);
    return (tls == null ? builder.usePlaintext() : builder.sslContext(tls)).build();
  }

  /** Reconnects, and uses TLS from now on; plain text if it is null. */
  public void speakTls(@Nullable SslContext context) {
    ManagedChannel former = channel;
    tls = context;
    channel = connect(machine, context);
    former.shutdownNow();
  }

  /** Gives the member the addresses of a machine, from its next start on. */
  public void listenOn(Machine other) {
    machine = other;
    speakTls(tls);
    set("--listen-client-urls", other.clientListener().url(tls != null));
    set("--advertise-client-urls", other.client().url(tls != null));
    set("--listen-peer-urls", other.peerListener().url(tls != null));
    set("--initial-advertise-peer-urls", other.peer().url(tls != null));
    set("--listen-metrics-urls", other.metrics().url());
  }

  /** Gives the member another data directory, from its next start on. */
  public void useData(Path directory) {
    dataDirectory = directory;
    set("--data-dir", directory.toString());
  }

  /** Has the member run another program, from its next start on. */
  public void runBy(Backend other) {
    backend = other;
  }

  /** Sets a flag, from the member's next start on. */
  public void set(String flag, String value) {
    if (flags.contains(flag)) {
      flags.set(flags.indexOf(flag) + 1, value);
    } else {
      add(List.of(flag, value));
    }
  }

  /** Adds words to the member's flags, from its next start on. */
  public void add(List<String> words) {
    flags.addAll(words);
  }

  /** Returns the value of a flag that the member has. */
  public String setting(String flag) {
    if (!flags.contains(flag)) {
      throw new IllegalArgumentException(name + " has no " + flag);
    }
    return flags.get(flags.indexOf(flag) + 1);
  }

  /** Returns the changeable list of options that a {@link Server} adds to the member's JVM. */
  public List<String> jvmOptions() {
    return jvmOptions;
  }

  public String name() {
    return name;
  }

  public Machine machine() {
    return machine;
  }

  public String endpoint() {
    return machine.client().toString();
  }

  public int clientPort() {
    return machine.client().port();
  }

  public String peerUrl() {
    return setting("--initial-advertise-peer-urls");
  }

  public Path dataDirectory() {
    return dataDirectory;
  }

  public Path log() {
    return log;
  }

  /** Returns the process's number; 0 when it does not run. */
  public long pid() {
    Program current = program;
    return current != null && isRunning() ? current.pid() : 0;
  }

  /** Starts the member with further flags, and returns at once. No effect if it runs. */
  public synchronized void start(String... further) {
    if (isClosed) {
      throw new HarnessException(name + " is closed");
    }
    if (isRunning()) {
      return;
    }
    Program started =
        backend.start(this, Stream.concat(flags.stream(), Stream.of(further)).toList());
    MemberLogFiles.add(log);
    program = started;
    isFrozen = false;
    exit = started.exit().thenApply(this::exited);
    channel.resetConnectBackoff();
  }

  private int exited(int exitCode) {
    if (!isDown()) {
      unexpectedExit.accept(exitCode);
    }
    return exitCode;
  }

  /** Reports the code of each exit that was not asked for, on any thread. */
  public void onUnexpectedExit(IntConsumer listener) {
    unexpectedExit = listener;
  }

  /** A frozen member runs. */
  public boolean isRunning() {
    return !exit.isDone();
  }

  /**
   * Returns whether it was stopped, killed or never started, as opposed to having exited by itself.
   */
  public boolean isDown() {
    return program == null;
  }

  public boolean isFrozen() {
    return isFrozen && isRunning();
  }

  /** As a crash would: no signal handler, no flush. */
  public void kill() {
    end(false);
  }

  /** Stops the member gracefully, or kills it if that takes too long. Returns the exit code. */
  public int stop() {
    thaw();
    end(true);
    return exit.join();
  }

  private synchronized void end(boolean isGraceful) {
    Program current = program;
    program = null;
    if (current != null && isRunning()) {
      current.end(isGraceful);
      if (!endsInTime()) {
        current.end(false);
        awaitExit();
      }
    }
  }

  /** Waits until the member has ended, and returns its exit code. */
  public int awaitExit() {
    if (!endsInTime()) {
      throw new HarnessException(name + " did not end within " + EXIT_MAX + "\n" + lastLines());
    }
    return exit.join();
  }

  /** Ignores interrupts, since a cleanup must work on an interrupted thread. */
  private boolean endsInTime() {
    return exit.thenApply(code -> true)
        .completeOnTimeout(false, EXIT_MAX.toSeconds(), TimeUnit.SECONDS)
        .join();
  }

  /** Stops the member where it is; its sockets stay open. */
  public void freeze() {
    pause(true);
  }

  /** Lets a frozen member go on. */
  public void thaw() {
    pause(false);
  }

  private synchronized void pause(boolean isPaused) {
    if (program != null && isRunning() && isFrozen != isPaused) {
      isFrozen = isPaused;
      program.pause(isPaused);
    }
  }

  /** Deletes everything that a stopped member has on disk. */
  public void wipe() {
    if (isRunning()) {
      throw new HarnessException(name + " runs: stop it before its data is deleted");
    }
    backend.wipe(this);
  }

  public ManagedChannel channel() {
    return channel;
  }

  /**
   * Sends a request with a short deadline, without waiting out the back-off of a connection that
   * was down.
   */
  public <Q, A> Future<A> send(MethodDescriptor<Q, A> method, Q request) {
    return ClientCalls.futureUnaryCall(query(method), request);
  }

  /** As {@link #send}, and waits for the answer. */
  public <Q, A> A ask(MethodDescriptor<Q, A> method, Q request) {
    return ClientCalls.blockingUnaryCall(query(method), request);
  }

  private <Q, A> ClientCall<Q, A> query(MethodDescriptor<Q, A> method) {
    channel.resetConnectBackoff();
    return channel.newCall(
        method, CallOptions.DEFAULT.withDeadlineAfter(QUERY_SECONDS_MAX, TimeUnit.SECONDS));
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

  /** Asks this leader to transfer its leadership, and waits for that. */
  public void moveLeaderTo(MemberProcess next) {
    long id = next.status().getHeader().getMemberId();
    MaintenanceGrpc.newBlockingStub(channel)
        .withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS)
        .moveLeader(MoveLeaderRequest.newBuilder().setTargetID(id).build());
  }

  public StatusResponse status() {
    return ask(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
  }

  /** The state's hash with the applied index it belongs to. */
  public record StateAt(long appliedIndex, int hash) {}

  /** Returns the hash of the state, or null when the index moved meanwhile. */
  public @Nullable StateAt stateHash() {
    long before = status().getRaftAppliedIndex();
    int hash = ask(MaintenanceGrpc.getHashMethod(), HashRequest.getDefaultInstance()).getHash();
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
    return LogEnd.of(log);
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    channel.shutdownNow();
    kill();
  }

  @Override
  public String toString() {
    return name;
  }
}
