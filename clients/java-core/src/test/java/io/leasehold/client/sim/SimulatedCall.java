package io.leasehold.client.sim;

import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.leasehold.api.v1.LockResponses;
import io.leasehold.client.internal.protocol.LockProtocol.Listener;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * Carries one gRPC call between the client and a {@link SimulatedNetwork}, in order. Any thread.
 */
public final class SimulatedCall<Q, A> extends ClientCall<Q, A> implements SimulatedMember.Peer {
  /** The member that serves it. */
  public final long memberId;

  final MethodDescriptor<Q, A> method;
  private final SimulatedNetwork network;
  private final CallOptions options;
  private final Queue<A> unread = new ArrayDeque<>();
  Listener<A> listener;
  private List<ClientStreamTracer> tracers;
  private boolean hasConnection;
  private long wanted;
  private volatile boolean isOpen;

  /** Responses are held back until this instant. */
  private volatile long stalledNanos;

  SimulatedCall(
      SimulatedNetwork network, long memberId, MethodDescriptor<Q, A> method, CallOptions options) {
    this.network = network;
    this.memberId = memberId;
    this.method = method;
    this.options = options;
  }

  static SimulatedCall<?, ?> closed() {
    return new SimulatedCall<>(null, 0, null, null);
  }

  @Override
  public void start(Listener<A> responses, Metadata headers) {
    listener = responses;
    hasConnection = !network.isConnecting;
    isOpen = true;
    tracers =
        options.getStreamTracerFactories().stream()
            .map(factory -> factory.newClientStreamTracer(null, headers))
            .toList();
    tracers.forEach(tracer -> tracer.streamCreated(Attributes.EMPTY, headers));
    Long timeout = options.getOption(SimulatedNetwork.TIMEOUT);
    if (timeout != null) {
      network.time.after(timeout, () -> end(Status.DEADLINE_EXCEEDED));
    }
    network.opened(this);
  }

  @Override
  public void sendMessage(Q message) {
    network.sent(this, (Message) message);
  }

  @Override
  @SuppressWarnings("unchecked")
  public void send(Message response) {
    if (!isOpen) {
      return;
    }
    Message stamped =
        response instanceof LockResponses locks
            ? locks.toBuilder().setHeader(network.header(memberId)).build()
            : response;
    Runnable arrive =
        () -> {
          unread.add((A) stamped);
          deliver();
        };
    if (network.latency.isZero()) {
      network.execute(arrive);
    } else {
      network.time.after(network.latency.toNanos(), () -> network.execute(arrive));
    }
  }

  @Override
  public void request(int count) {
    network.execute(
        () -> {
          wanted += count;
          deliver();
        });
  }

  /** Keeps the call open without responses, as a proxy in front of a frozen member does. */
  public void silence() {
    stall(Duration.ofHours(1).toNanos());
  }

  /** Delivers some bytes of a response that is not complete yet. */
  public void trickle() {
    tracers.forEach(tracer -> tracer.inboundWireSize(1));
  }

  /** Delays the responses. */
  public void stall(long nanos) {
    stalledNanos = Math.max(stalledNanos, network.time.nanoTime() + nanos);
    network.time.after(nanos, () -> request(0));
  }

  private void deliver() {
    while (isOpen && wanted > 0 && !unread.isEmpty() && network.time.nanoTime() >= stalledNanos) {
      wanted--;
      listener.onMessage(unread.remove());
      if (method.getType() == MethodDescriptor.MethodType.UNARY) {
        end(Status.OK);
      }
    }
  }

  public void end(Status status) {
    if (network != null && network.calls.remove(this)) {
      isOpen = false;
      network.execute(() -> listener.onClose(status, new Metadata()));
    }
  }

  @Override
  public boolean isOpen() {
    return isOpen;
  }

  @Override
  public void cancel(String message, Throwable cause) {
    end(Status.CANCELLED);
  }

  @Override
  public void halfClose() {}

  @Override
  public boolean isReady() {
    return network.isReady && hasConnection;
  }
}
