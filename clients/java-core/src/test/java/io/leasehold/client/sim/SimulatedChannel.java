package io.leasehold.client.sim;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.util.concurrent.TimeUnit;

/** Opens the calls to one endpoint of a {@link SimulatedNetwork}. */
final class SimulatedChannel extends ManagedChannel {
  private final SimulatedNetwork network;
  private final long memberId;

  SimulatedChannel(SimulatedNetwork network, long memberId) {
    this.network = network;
    this.memberId = memberId;
  }

  @Override
  public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
    return new SimulatedCall<>(network, memberId, method, options);
  }

  @Override
  public ConnectivityState getState(boolean requestConnection) {
    return ConnectivityState.READY;
  }

  @Override
  public String authority() {
    return "simulated";
  }

  @Override
  public ManagedChannel shutdown() {
    return this;
  }

  @Override
  public ManagedChannel shutdownNow() {
    return this;
  }

  @Override
  public boolean isShutdown() {
    return false;
  }

  @Override
  public boolean isTerminated() {
    return false;
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    return true;
  }
}
