package io.leasehold.raft.member;

import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.leasehold.core.time.RandomSource;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.proto.v1.HelloReply;
import io.leasehold.raft.proto.v1.HelloRequest;
import io.leasehold.raft.proto.v1.MembershipGrpc;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Asks a peer URL whether another process runs there with a given data directory. Only an answer is
 * proof: a connection may outlive its process. Any thread; never blocks.
 */
public final class TwinFinder {
  /** A process that has answered. */
  public record Twin(String url, boolean isConfirmed) {}

  private final long clusterId;
  private final long process;
  private final Function<PeerAddress, ManagedChannel> channels;

  /**
   * @param channels opens a channel to a peer port
   */
  public TwinFinder(
      long clusterId, RandomSource random, Function<PeerAddress, ManagedChannel> channels) {
    this.clusterId = clusterId;
    this.process = random.nextLong() | 1;
    this.channels = channels;
  }

  /** Returns the number that distinguishes this process from every other; never 0. */
  public long process() {
    return process;
  }

  /**
   * Completes with the process at a URL, or with null unless it runs that member and directory.
   *
   * @param other a process that does not count, since several URLs may lead to it
   */
  public CompletableFuture<@Nullable Twin> find(
      @Nullable String url, String name, String identity, long other, long timeoutMillis) {
    CompletableFuture<@Nullable Twin> found = new CompletableFuture<>();
    if (url == null || url.isEmpty()) {
      found.complete(null);
      return found;
    }
    ManagedChannel channel;
    try {
      channel = channels.apply(PeerAddress.ofUrl(url));
    } catch (IllegalArgumentException e) {
      found.complete(null);
      return found;
    }
    StreamObserver<HelloReply> answer =
        new StreamObserver<>() {
          @Override
          public void onNext(HelloReply reply) {
            boolean isTwin =
                reply.getIdentity().equals(identity)
                    && reply.getClusterId() == clusterId
                    && reply.getName().equals(name)
                    && reply.getProcess() != other;
            found.complete(isTwin ? new Twin(url, reply.getConfirmed()) : null);
          }

          @Override
          public void onError(Throwable error) {
            onCompleted();
          }

          @Override
          public void onCompleted() {
            found.complete(null);
            channel.shutdownNow();
          }
        };
    Context.ROOT.run(
        () ->
            MembershipGrpc.newStub(channel)
                .withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS)
                .hello(HelloRequest.newBuilder().setClusterId(clusterId).build(), answer));
    return found;
  }

  /** Returns why a copy of a data directory must stop. */
  public static String copyOf(String name, Twin twin) {
    return String.format(
        "it is a copy of the data directory of member %s, which runs at %s",
        name, PeerAddress.shown(twin.url()));
  }
}
