package io.leasehold.server.keys;

import io.leasehold.api.v1.PendingHandOver;
import io.leasehold.core.command.HandOverRecord;

/** Translates requests to hand over for clients and operators. Stateless. */
public final class HandOverMessages {
  private HandOverMessages() {}

  public static PendingHandOver pending(HandOverRecord request) {
    return PendingHandOver.newBuilder()
        .setReason(request.reason())
        .setBy(request.by().user().isEmpty() ? request.by().address() : request.by().user())
        .setTo(KeyMessages.field(request.to()))
        .setMillis(request.millis())
        .setWithinMillis(request.withinMillis())
        .build();
  }
}
