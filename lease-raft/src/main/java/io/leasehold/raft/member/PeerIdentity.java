package io.leasehold.raft.member;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.directory.ClusterIdentity;
import io.leasehold.raft.directory.MemberIdentity;
import io.leasehold.raft.proto.v1.RaftLinkGrpc;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Declares this member's identity in the headers of each call between members and of its response,
 * and has the {@link PeerGuard} check that of the other end. Any thread.
 */
public final class PeerIdentity {
  /** Holds the caller's declaration while its call is served. */
  public static final Context.Key<Peer> CALLER = Context.key("leasehold-member");

  private static final Metadata.Key<String> CLUSTER = key("leasehold-cluster");
  private static final Metadata.Key<String> NAME = key("leasehold-member");
  private static final Metadata.Key<String> IDENTITY = key("leasehold-identity");
  private static final Metadata.Key<String> ELECTION_TIMEOUT = key("leasehold-election-timeout");
  private static final Metadata.Key<String> LAST_LOG_INDEX = key("leasehold-last-log-index");
  private static final Metadata.Key<String> PEER_URL = key("leasehold-peer-url");
  private static final Metadata.Key<String> CALLED = key("leasehold-called-member");
  private static final Metadata.Key<String> VERSION = key("leasehold-version");
  private static final Metadata.Key<String> ADDED_ID = key("leasehold-member-id");
  private static final Metadata.Key<String> INCARNATION = key("leasehold-history");
  private static final Metadata.Key<String> HAS_LEADER = key("leasehold-has-leader");
  private static final Metadata.Key<String> RECORDED_IDENTITY = key("leasehold-recorded-identity");
  private static final Metadata.Key<String> DURABLE_INDEX = key("leasehold-durable-index");
  private static final Metadata.Key<String> DURABLE_IDENTITY = key("leasehold-durable-identity");

  private static final Metadata.Key<String> RECIPIENT = key("leasehold-recipient");
  private static final int HEX = 16;

  private final String cluster;
  private final Roster roster;
  private final String identity;
  private final int electionTimeoutMillis;
  private final String peerUrl;
  private final PeerGuard guard;
  private final Refusals refusals;

  /**
   * Creates the identity of one member.
   *
   * @param identity that of its data directory
   * @param own its peer address
   */
  public PeerIdentity(
      Roster roster,
      String identity,
      int electionTimeoutMillis,
      PeerAddress own,
      PeerGuard guard,
      Refusals refusals) {
    this.cluster = String.format(Locale.ROOT, "%016x", roster.own().cluster().id());
    this.roster = roster;
    this.refusals = refusals;
    this.identity = identity;
    this.electionTimeoutMillis = electionTimeoutMillis;
    this.peerUrl = own.url();
    this.guard = guard;
  }

  /** Returns the interceptor that adds this identity to each call, and checks who answers. */
  public ClientInterceptor clientInterceptor() {
    return new ClientInterceptor() {
      @Override
      public <Q, A> ClientCall<Q, A> interceptCall(
          MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        ClientCall<Q, A> call = next.newCall(method, options);
        boolean isLink = RaftLinkGrpc.SERVICE_NAME.equals(method.getServiceName());
        return new SimpleForwardingClientCall<>(call) {
          @Override
          public void start(Listener<A> listener, Metadata headers) {
            String called = headers.get(CALLED);
            PeerAddress recipient = called == null ? null : PeerAddress.parse(called);
            declare(headers, recipient);
            super.start(new CheckedResponse<>(call, recipient, isLink, listener), headers);
          }
        };
      }
    };
  }

  /** Ends a call before its first response message if the guard objects to the called member. */
  private final class CheckedResponse<A> extends SimpleForwardingClientCallListener<A> {
    private final ClientCall<?, A> call;
    private final @Nullable PeerAddress recipient;
    private final boolean isLink;
    private @Nullable String objection;

    CheckedResponse(
        ClientCall<?, A> call,
        @Nullable PeerAddress recipient,
        boolean isLink,
        ClientCall.Listener<A> listener) {
      super(listener);
      this.call = call;
      this.recipient = recipient;
      this.isLink = isLink;
    }

    @Override
    public void onHeaders(Metadata headers) {
      Peer called = peerOf(headers);
      if (called != null) {
        objection = guard.objection(called);
      } else if (isLink && recipient != null) {
        // A member that understands the required version declares itself on each Raft link.
        String name = roster.nameOf(recipient);
        objection = ClusterVersion.objection(name, ClusterVersion.NONE, ClusterVersion.REQUIRED);
      }
      if (objection == null) {
        if (called != null && recipient != null) {
          refusals.accepted(callsTo(recipient));
        }
        super.onHeaders(headers);
      } else {
        call.cancel(objection, null);
      }
    }

    @Override
    public void onMessage(A message) {
      if (objection == null) {
        super.onMessage(message);
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      Status result = objection == null ? status : refusal(objection);
      if (recipient != null && result.getCode() == Status.Code.FAILED_PRECONDITION) {
        refusals.refused(callsTo(recipient), String.valueOf(result.getDescription()));
        Peer refusing = peerOf(trailers);
        if (refusing != null && recipient.equals(guard.raftAddressOf(refusing))) {
          guard.otherIncarnation(refusing); // this member may be the one to stop
        }
      }
      super.onClose(result, trailers);
    }
  }

  private String callsTo(PeerAddress recipient) {
    return "calls to " + roster.nameOf(recipient);
  }

  private static String callsFrom(Peer caller) {
    return "calls from " + caller.name() + " at " + PeerAddress.shown(caller.peerUrl());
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
        return naming.interceptCall(method, options, ClientInterceptors.intercept(next, identity));
      }
    };
  }

  /**
   * Returns the interceptor that admits only members, and declares this identity to them.
   *
   * @param admitted receives each caller that is admitted
   */
  public ServerInterceptor membersOnly(Consumer<Peer> admitted) {
    return new ServerInterceptor() {
      @Override
      public <Q, A> ServerCall.Listener<Q> interceptCall(
          ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Peer caller = peerOf(headers);
        if (caller == null) {
          return refuse(call, "this is a peer port; only cluster members may connect", null);
        }
        if (!cluster.equals(headers.get(CLUSTER))) {
          guard.yieldsToOtherCluster(caller);
          String why = ClusterIdentity.mismatch(caller.name(), headers.get(CLUSTER), cluster);
          refusals.refused(callsFrom(caller), why);
          return refuse(call, why, null);
        }
        String why = guard.objection(caller);
        if (why != null) {
          refusals.refused(callsFrom(caller), why);
          return refuse(call, why, caller);
        }
        admitted.accept(caller);
        ServerCall<Q, A> declaring =
            new SimpleForwardingServerCall<>(call) {
              @Override
              public void sendHeaders(Metadata response) {
                declare(response, guard.raftAddressOf(caller));
                super.sendHeaders(response);
              }
            };
        return Contexts.interceptCall(
            Context.current().withValue(CALLER, caller), declaring, headers, next);
      }
    };
  }

  /** Returns the interceptor that admits every caller except a member of another incarnation. */
  public ServerInterceptor noOtherIncarnation() {
    return new ServerInterceptor() {
      @Override
      public <Q, A> ServerCall.Listener<Q> interceptCall(
          ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Peer caller = peerOf(headers);
        if (caller != null && !cluster.equals(headers.get(CLUSTER))) {
          // Told of another cluster here, the caller could take itself for the odd member.
          return guard.yieldsToOtherCluster(caller)
              ? refuse(call, "this member was bootstrapped by mistake, and stops", null)
              : next.startCall(call, headers);
        }
        String why = caller == null ? null : guard.otherIncarnation(caller);
        return why == null ? next.startCall(call, headers) : refuse(call, why, caller);
      }
    };
  }

  /**
   * @param caller null unless it has the same cluster ID
   */
  private <Q> ServerCall.Listener<Q> refuse(
      ServerCall<Q, ?> call, String why, @Nullable Peer caller) {
    Metadata trailers = new Metadata();
    // The caller must not take the declaration for that of the member it meant.
    if (caller != null && caller.addresses(roster.own().raftAddress())) {
      declare(trailers, guard.raftAddressOf(caller));
    }
    call.close(refusal(why), trailers);
    return new ServerCall.Listener<>() {};
  }

  public static Status refusal(String why) {
    return Status.FAILED_PRECONDITION.withDescription(why);
  }

  private void declare(Metadata headers, @Nullable PeerAddress recipient) {
    MemberIdentity member = roster.own();
    Peer.View view = guard.viewFor(recipient);
    headers.put(CLUSTER, cluster);
    headers.put(NAME, member.name());
    headers.put(IDENTITY, identity);
    headers.put(ELECTION_TIMEOUT, Integer.toString(electionTimeoutMillis));
    headers.put(PEER_URL, peerUrl);
    headers.put(VERSION, Integer.toString(ClusterVersion.NEWEST));
    if (member.isAdded()) {
      headers.put(ADDED_ID, Long.toHexString(member.addedId()));
    }
    headers.put(LAST_LOG_INDEX, Long.toString(view.lastLogIndex()));
    headers.put(INCARNATION, Long.toHexString(view.incarnation()));
    headers.put(HAS_LEADER, Boolean.toString(view.hasLeader()));
    headers.put(RECORDED_IDENTITY, view.recordedIdentity());
    headers.put(DURABLE_INDEX, Long.toString(view.durableIndex()));
    headers.put(DURABLE_IDENTITY, view.durableIdentity());
    headers.put(RECIPIENT, view.recipient());
  }

  /** Returns the declaration in headers or trailers; null if there is none. */
  public static @Nullable Peer peerOf(Metadata headers) {
    String name = headers.get(NAME);
    String declared = headers.get(IDENTITY);
    if (name == null || declared == null) {
      return null;
    }
    try {
      return new Peer(
          name,
          declared,
          Integer.parseInt(get(headers, ELECTION_TIMEOUT, "")),
          headers.get(PEER_URL),
          headers.get(CALLED),
          Integer.parseInt(get(headers, VERSION, "0")),
          Long.parseUnsignedLong(get(headers, ADDED_ID, "0"), HEX),
          new Peer.View(
              Long.parseLong(get(headers, LAST_LOG_INDEX, "")),
              Long.parseUnsignedLong(get(headers, INCARNATION, "0"), HEX),
              Boolean.parseBoolean(headers.get(HAS_LEADER)),
              get(headers, RECORDED_IDENTITY, ""),
              Long.parseLong(get(headers, DURABLE_INDEX, "0")),
              get(headers, DURABLE_IDENTITY, ""),
              get(headers, RECIPIENT, "")));
    } catch (NumberFormatException e) {
      return null;
    }
  }

  private static String get(Metadata headers, Metadata.Key<String> key, String absent) {
    return Objects.requireNonNullElse(headers.get(key), absent);
  }

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }
}
