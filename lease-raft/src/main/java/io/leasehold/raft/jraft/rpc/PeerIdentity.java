package io.leasehold.raft.jraft.rpc;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.raft.PeerAddress;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Identifies this member on each call to a peer port, and checks the identity of callers. A caller
 * is refused if it is of another cluster or of an earlier release, or if another identity is on
 * record for its name. Any thread.
 */
public final class PeerIdentity {
  /** Holds the caller's declared identity while its call is served. */
  public static final Context.Key<Caller> CALLER = Context.key("leasehold-member");

  private static final Metadata.Key<String> CLUSTER = key("leasehold-cluster");
  private static final Metadata.Key<String> NAME = key("leasehold-member");
  private static final Metadata.Key<String> IDENTITY = key("leasehold-identity");
  private static final Metadata.Key<String> ELECTION_TIMEOUT = key("leasehold-election-timeout");
  private static final Metadata.Key<String> LAST_LOG_INDEX = key("leasehold-last-log-index");
  private static final Metadata.Key<String> PEER_URL = key("leasehold-peer-url");
  private static final Metadata.Key<String> CALLED = key("leasehold-called-member");
  private static final Metadata.Key<String> VERSION = key("leasehold-version");
  private static final Metadata.Key<String> ADDED_ID = key("leasehold-member-id");
  private static final int HEX = 16;

  private final String cluster;
  private final String name;
  private final String identity;
  private final int electionTimeoutMillis;
  private final LongSupplier lastLogIndex;
  private final String peerUrl;
  private final long addedId;

  /**
   * A caller's declared identity.
   *
   * @param lastLogIndex its last log index when it called; distinguishes a member that lost its
   *     data from one that is ahead of this member
   * @param peerUrl its own peer URL; null from an earlier version
   * @param called the Raft address of the intended recipient; null from an earlier version
   * @param version the highest cluster version that it supports
   * @param addedId the ID assigned when it was added; 0 for a founding member
   */
  public record Caller(
      String name,
      String identity,
      int electionTimeoutMillis,
      long lastLogIndex,
      @Nullable String peerUrl,
      @Nullable String called,
      int version,
      long addedId) {}

  /** Creates the identity of a founding member; see the other constructor. */
  public PeerIdentity(
      long clusterId,
      String name,
      String identity,
      int electionTimeoutMillis,
      LongSupplier lastLogIndex,
      PeerAddress own) {
    this(clusterId, name, identity, electionTimeoutMillis, lastLogIndex, own, 0);
  }

  /**
   * Creates the identity of one member.
   *
   * @param lastLogIndex supplies this member's last log index; called under a link's lock, so it
   *     must not wait for another lock
   * @param own this member's peer address
   * @param addedId the ID assigned when it was added; 0 for a founding member
   */
  public PeerIdentity(
      long clusterId,
      String name,
      String identity,
      int electionTimeoutMillis,
      LongSupplier lastLogIndex,
      PeerAddress own,
      long addedId) {
    this.cluster = String.format(Locale.ROOT, "%016x", clusterId);
    this.name = name;
    this.identity = identity;
    this.electionTimeoutMillis = electionTimeoutMillis;
    this.lastLogIndex = lastLogIndex;
    this.peerUrl = own.url();
    this.addedId = addedId;
  }

  /** Returns the interceptor that adds this identity to each call. */
  public ClientInterceptor clientInterceptor() {
    return new ClientInterceptor() {
      @Override
      public <Q, A> ClientCall<Q, A> interceptCall(
          MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
          @Override
          public void start(Listener<A> listener, Metadata headers) {
            addTo(headers);
            super.start(listener, headers);
          }
        };
      }
    };
  }

  private void addTo(Metadata headers) {
    headers.put(CLUSTER, cluster);
    headers.put(NAME, name);
    headers.put(IDENTITY, identity);
    headers.put(ELECTION_TIMEOUT, Integer.toString(electionTimeoutMillis));
    headers.put(LAST_LOG_INDEX, Long.toString(lastLogIndex.getAsLong()));
    headers.put(PEER_URL, peerUrl);
    headers.put(VERSION, Integer.toString(ClusterVersion.NEWEST));
    if (addedId != 0) {
      headers.put(ADDED_ID, Long.toHexString(addedId));
    }
  }

  /**
   * Returns an interceptor that also names the intended recipient, since another member may now
   * have its address.
   *
   * @param peer the recipient's Raft address
   */
  public static ClientInterceptor addressedTo(PeerAddress peer, ClientInterceptor identity) {
    Metadata called = new Metadata();
    called.put(CALLED, peer.toString());
    ClientInterceptor naming = MetadataUtils.newAttachHeadersInterceptor(called);
    return new ClientInterceptor() {
      @Override
      public <Q, A> ClientCall<Q, A> interceptCall(
          MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return identity.interceptCall(method, options, ClientInterceptors.intercept(next, naming));
      }
    };
  }

  /**
   * Returns the interceptor that checks the identity of each caller.
   *
   * @param objection says why a member may not call, or null when it may
   */
  public ServerInterceptor serverInterceptor(Function<Caller, @Nullable String> objection) {
    return new ServerInterceptor() {
      @Override
      public <Q, A> ServerCall.Listener<Q> interceptCall(
          ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Caller caller = callerOf(headers);
        String why;
        if (caller == null) {
          why = "a peer port is for members only";
        } else if (!cluster.equals(headers.get(CLUSTER))) {
          why =
              "member "
                  + caller.name()
                  + " belongs to cluster "
                  + headers.get(CLUSTER)
                  + ", this is cluster "
                  + cluster
                  + "; check --initial-cluster and --initial-cluster-token";
        } else {
          why = objection.apply(caller);
        }
        if (why != null || caller == null) {
          call.close(Status.FAILED_PRECONDITION.withDescription(why), new Metadata());
          return new ServerCall.Listener<>() {};
        }
        return Contexts.interceptCall(
            Context.current().withValue(CALLER, caller), call, headers, next);
      }
    };
  }

  private static @Nullable Caller callerOf(Metadata headers) {
    String callerName = headers.get(NAME);
    String callerIdentity = headers.get(IDENTITY);
    String electionTimeout = headers.get(ELECTION_TIMEOUT);
    String logIndex = headers.get(LAST_LOG_INDEX);
    String version = headers.get(VERSION);
    String added = headers.get(ADDED_ID);
    if (callerName == null
        || callerIdentity == null
        || electionTimeout == null
        || logIndex == null) {
      return null;
    }
    try {
      return new Caller(
          callerName,
          callerIdentity,
          Integer.parseInt(electionTimeout),
          Long.parseLong(logIndex),
          headers.get(PEER_URL),
          headers.get(CALLED),
          version == null ? ClusterVersion.NONE : Integer.parseInt(version),
          added == null ? 0 : Long.parseUnsignedLong(added, HEX));
    } catch (NumberFormatException e) {
      return null;
    }
  }

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }
}
