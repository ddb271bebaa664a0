package io.leasehold.cli.start;

import com.google.protobuf.ByteString;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.leasehold.api.etcdserverpb.AuthGrpc;
import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.DeleteRangeResponse;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.LeaseGrantResponse;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveResponse;
import io.leasehold.api.etcdserverpb.LeaseLeasesResponse;
import io.leasehold.api.etcdserverpb.LeaseRevokeResponse;
import io.leasehold.api.etcdserverpb.LeaseStatus;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.Member;
import io.leasehold.api.etcdserverpb.MemberListResponse;
import io.leasehold.api.etcdserverpb.PutResponse;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.api.etcdserverpb.RequestOp;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.etcdserverpb.ResponseOp;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.api.etcdserverpb.TxnResponse;
import io.leasehold.api.mvccpb.KeyValue;
import io.leasehold.api.v1.LockRequest;
import io.leasehold.api.v1.LockRequests;
import io.leasehold.api.v1.LockResponse;
import io.leasehold.api.v1.LockResponses;
import io.leasehold.api.v1.LockStatus;
import io.leasehold.api.v1.LocksGrpc;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves scripted responses on a free loopback port, for startup training and tests. Methods
 * without a script are unimplemented. Any thread.
 */
public final class StubMember implements AutoCloseable {
  private static final long TTL_SECONDS = 10;
  private static final ResponseHeader HEADER =
      ResponseHeader.newBuilder()
          .setClusterId(1)
          .setMemberId(1)
          .setRevision(1)
          .setRaftTerm(1)
          .build();

  private final Map<String, ServerMethodDefinition<?, ?>> methods = new ConcurrentHashMap<>();
  private final Server server;

  /** Starts a member that uses plain text. */
  public StubMember() {
    this(null);
  }

  /** Starts a member that uses TLS, or plain text if the context is null. */
  public StubMember(@Nullable SslContext tls) {
    HandlerRegistry scripts =
        new HandlerRegistry() {
          @Override
          public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
              String name, @Nullable String authority) {
            return methods.get(name);
          }
        };
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .fallbackHandlerRegistry(scripts);
    try {
      server = (tls == null ? builder : builder.sslContext(tls)).build().start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Answers each request of a method. The script rejects one by throwing gRPC's exception. */
  public <Q, A> StubMember on(MethodDescriptor<Q, A> method, Function<Q, A> script) {
    return stream(method, (request, responses) -> responses.accept(script.apply(request)));
  }

  /** Answers each request of a method with any number of responses, as above. */
  public <Q, A> StubMember stream(
      MethodDescriptor<Q, A> method, BiConsumer<Q, Consumer<A>> script) {
    methods.put(
        method.getFullMethodName(),
        ServerMethodDefinition.create(method, (call, headers) -> serve(call, script)));
    return this;
  }

  private static <Q, A> ServerCall.Listener<Q> serve(
      ServerCall<Q, A> call, BiConsumer<Q, Consumer<A>> script) {
    call.sendHeaders(new Metadata());
    call.request(Integer.MAX_VALUE);
    return new ServerCall.Listener<>() {
      private boolean isRejected;

      @Override
      public void onMessage(Q request) {
        try {
          script.accept(request, call::sendMessage);
        } catch (StatusRuntimeException e) {
          isRejected = true;
          call.close(e.getStatus(), new Metadata());
        }
      }

      @Override
      public void onHalfClose() {
        if (!isRejected) {
          call.close(Status.OK, new Metadata());
        }
      }
    };
  }

  private <Q, A> void always(MethodDescriptor<Q, A> method, A response) {
    on(method, request -> response);
  }

  /** Scripts a leader that accepts the common requests, stores nothing and needs no login. */
  public StubMember acceptingAll() {
    on(
        AuthGrpc.getAuthenticateMethod(),
        request -> {
          throw Status.FAILED_PRECONDITION
              .withDescription("etcdserver: authentication is not enabled")
              .asRuntimeException();
        });
    on(KVGrpc.getRangeMethod(), StubMember::range);
    on(KVGrpc.getTxnMethod(), StubMember::txn);
    on(LocksGrpc.getExchangeMethod(), StubMember::locks);
    always(KVGrpc.getPutMethod(), PutResponse.newBuilder().setHeader(HEADER).build());
    always(
        KVGrpc.getDeleteRangeMethod(),
        DeleteRangeResponse.newBuilder().setHeader(HEADER).setDeleted(1).build());
    on(
        LeaseGrpc.getLeaseGrantMethod(),
        request ->
            LeaseGrantResponse.newBuilder()
                .setHeader(HEADER)
                .setID(1)
                .setTTL(request.getTTL())
                .build());
    always(
        LeaseGrpc.getLeaseRevokeMethod(),
        LeaseRevokeResponse.newBuilder().setHeader(HEADER).build());
    on(
        LeaseGrpc.getLeaseTimeToLiveMethod(),
        request ->
            LeaseTimeToLiveResponse.newBuilder()
                .setHeader(HEADER)
                .setID(request.getID())
                .setTTL(TTL_SECONDS)
                .setGrantedTTL(TTL_SECONDS)
                .build());
    always(
        LeaseGrpc.getLeaseLeasesMethod(),
        LeaseLeasesResponse.newBuilder()
            .setHeader(HEADER)
            .addLeases(LeaseStatus.newBuilder().setID(1))
            .build());
    on(
        LeaseGrpc.getLeaseKeepAliveMethod(),
        request ->
            LeaseKeepAliveResponse.newBuilder()
                .setHeader(HEADER)
                .setID(request.getID())
                .setTTL(TTL_SECONDS)
                .build());
    always(
        ClusterGrpc.getMemberListMethod(),
        MemberListResponse.newBuilder()
            .setHeader(HEADER)
            .addMembers(Member.newBuilder().setID(1).setName("stub"))
            .build());
    always(
        MaintenanceGrpc.getStatusMethod(),
        StatusResponse.newBuilder()
            .setHeader(HEADER)
            .setVersion("3.5.0")
            .setLeader(1)
            .setRaftTerm(1)
            .build());
    return this;
  }

  private static RangeResponse range(RangeRequest request) {
    KeyValue.Builder entry =
        KeyValue.newBuilder()
            .setKey(request.getKey())
            .setValue(ByteString.copyFromUtf8("value"))
            .setCreateRevision(1)
            .setModRevision(1)
            .setVersion(1);
    return RangeResponse.newBuilder().setHeader(HEADER).addKvs(entry).setCount(1).build();
  }

  private static TxnResponse txn(TxnRequest request) {
    TxnResponse.Builder answer = TxnResponse.newBuilder().setHeader(HEADER).setSucceeded(true);
    for (RequestOp operation : request.getSuccessList()) {
      answer.addResponses(
          operation.hasRequestRange()
              ? ResponseOp.newBuilder().setResponseRange(RangeResponse.getDefaultInstance())
              : ResponseOp.newBuilder().setResponsePut(PutResponse.getDefaultInstance()));
    }
    return answer.build();
  }

  private static LockResponses locks(LockRequests requests) {
    LockResponses.Builder answers = LockResponses.newBuilder().setHeader(HEADER);
    for (LockRequest request : requests.getRequestsList()) {
      LockStatus.State state =
          request.hasRelease() ? LockStatus.State.RELEASED : LockStatus.State.HELD;
      answers.addResponses(
          LockResponse.newBuilder()
              .setId(request.getId())
              .setStatus(LockStatus.newBuilder().setState(state).setToken(1)));
    }
    return answers.build();
  }

  public int port() {
    return server.getPort();
  }

  public String endpoint() {
    return "127.0.0.1:" + port();
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
