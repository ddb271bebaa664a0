package io.leasehold.client.internal.grpc;

import io.grpc.CallOptions;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.leasehold.net.HostResolver;
import java.util.List;
import java.util.concurrent.Executor;

/** Connects to members, and runs tasks on the thread that reads and writes the connections. */
public interface Network extends Executor {
  /** Returns a channel that connects when it is used. The last interceptor runs first. */
  ManagedChannel connect(
      String address, HostResolver resolver, List<ClientInterceptor> interceptors);

  /**
   * Runs the task that starts a request and its timeout, once the start-up of this network is over.
   * It runs even after {@link #close}.
   */
  void begin(ManagedChannel channel, Runnable request);

  /** Returns the options of a call that fails after a time. */
  CallOptions within(long nanos);

  /** Ends the thread, which rejects tasks from then on. */
  void close();
}
