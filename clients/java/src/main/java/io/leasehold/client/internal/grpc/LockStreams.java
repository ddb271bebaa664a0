package io.leasehold.client.internal.grpc;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.leasehold.api.v1.LockRequests;
import io.leasehold.api.v1.LockResponses;
import io.leasehold.api.v1.LocksGrpc;
import java.time.Duration;
import java.util.function.Consumer;

/** Opens the streams of a {@link LockExchange} at the member that the client uses. Any thread. */
public final class LockStreams implements LockExchange.Transport {
  private final Endpoints endpoints;
  private final HolderHeaders holder;
  private final Duration requestTimeout;

  public LockStreams(Endpoints endpoints, HolderHeaders holder, Duration requestTimeout) {
    this.endpoints = endpoints;
    this.holder = holder;
    this.requestTimeout = requestTimeout;
  }

  @Override
  public void execute(Runnable task) {
    endpoints.networkThread().execute(task);
  }

  @Override
  public LockExchange.Link open(ClientCall.Listener<LockResponses> listener) {
    Endpoint endpoint = endpoints.current();
    ClientCall<LockRequests, LockResponses> call =
        endpoint.channel().newCall(LocksGrpc.getExchangeMethod(), CallOptions.DEFAULT);
    // The stream grants leases, so it describes their holder.
    Metadata headers = holder.metadata();
    headers.merge(Headers.requireLeader());
    call.start(listener, headers);
    return new LockExchange.Link(call, endpoint.address(), () -> endpoints.leave(endpoint));
  }

  @Override
  public void whenLeft(Consumer<String> listener) {
    endpoints.whenLeft(endpoint -> listener.accept(endpoint.address()));
  }

  @Override
  public int members() {
    return endpoints.size();
  }

  @Override
  public Duration requestTimeout() {
    return requestTimeout;
  }
}
