package io.leasehold.client.internal.grpc;

import io.leasehold.api.v1.HandOverRequest;
import io.leasehold.api.v1.HandOverResponse;
import io.leasehold.api.v1.LocksGrpc;
import io.leasehold.client.Bytes;
import io.leasehold.client.HandOverResult;
import io.leasehold.client.internal.CallFutures;
import io.leasehold.client.internal.Namespace;
import io.leasehold.client.internal.grpc.Calls.Repeat;

/** Sends requests to hand over. Any thread; blocks. */
public record GrpcHandOvers(Calls calls, Namespace namespace) {
  /** The arguments are the fields of {@code leasehold.v1.HandOverRequest}. */
  public HandOverResult request(
      Bytes name, long token, String reason, String to, long withinMillis) {
    HandOverRequest request =
        HandOverRequest.newBuilder()
            .setName(ClientMessages.bytes(namespace.inside(name)))
            .setToken(token)
            .setReason(reason)
            .setTo(to)
            .setWithinMillis(withinMillis)
            .build();
    // Without a token, a second attempt could hit the next holder.
    HandOverResponse response =
        CallFutures.await(
                calls.call(
                    LocksGrpc.getHandOverMethod(),
                    request,
                    token == 0 ? Repeat.NEVER : Repeat.SAFE,
                    Calls.Lane.IMMEDIATE,
                    null))
            .answer();
    return new HandOverResult(
        response.getToken(),
        response.getIsTold(),
        response.getSteppedBack(),
        namespace.outside(
            response.getLeaseKeysList().stream().map(ClientMessages::bytes).toList()));
  }
}
