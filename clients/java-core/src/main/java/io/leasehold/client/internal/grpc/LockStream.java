package io.leasehold.client.internal.grpc;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.leasehold.api.v1.LockRequests;
import io.leasehold.api.v1.LockResponses;
import io.leasehold.api.v1.LocksGrpc;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Holds one stream of locks, and the calls that it may still answer. Confined to the network
 * thread.
 */
final class LockStream {
  final Endpoint endpoint;
  final long incarnation;
  final ClientCall<LockRequests, LockResponses> call;

  /** Whether it has left the member of the client's other calls for the leader. */
  final boolean hasMoved;

  /** By ID, in the order of sending. */
  private final Map<Long, LockCall> sent = new LinkedHashMap<>();

  /** The number of calls that wait for a first response. */
  private int awaited;

  /** Whether a call has had a response other than an error. */
  boolean hasAnswered;

  int silentTicks;
  boolean isProbed;
  boolean isSilent;

  LockStream(Endpoint endpoint, long incarnation, boolean hasMoved) {
    this.endpoint = endpoint;
    this.incarnation = incarnation;
    this.hasMoved = hasMoved;
    this.call = endpoint.channel().newCall(LocksGrpc.getExchangeMethod(), CallOptions.DEFAULT);
  }

  /** Begins to listen for the responses to a sending. */
  void attach(LockCall lockCall, long id) {
    lockCall.id = id;
    lockCall.isAwaited = true;
    awaited++;
    sent.put(id, lockCall);
  }

  /** Notes that the effect of a call's latest sending is known. */
  void acknowledge(LockCall lockCall) {
    if (lockCall.isAwaited) {
      lockCall.isAwaited = false;
      awaited--;
    }
  }

  /** Stops listening for the responses to a call's latest sending. */
  void detach(LockCall lockCall) {
    lockCall.isInDoubt |= lockCall.isAwaited;
    acknowledge(lockCall);
    sent.remove(lockCall.id);
    lockCall.id = 0;
  }

  @Nullable LockCall find(long id) {
    return sent.get(id);
  }

  /** Returns a copy of the calls, in the order of sending. */
  List<LockCall> calls() {
    return List.copyOf(sent.values());
  }

  boolean hasCalls() {
    return !sent.isEmpty();
  }

  boolean owesResponse() {
    return awaited > 0;
  }
}
