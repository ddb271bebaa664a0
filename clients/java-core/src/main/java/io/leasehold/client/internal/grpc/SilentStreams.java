package io.leasehold.client.internal.grpc;

import io.grpc.ClientCall;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Keeps silent streams open until their successor responds. A load balancer that chooses the member
 * with the fewest streams would otherwise choose the frozen member again. One thread.
 */
final class SilentStreams {

  private static final int OPEN_MAX = 4;

  private final Queue<ClientCall<?, ?>> open = new ArrayDeque<>(OPEN_MAX);

  /** Takes a stream that is no longer used, and cancels it unless it is silent. */
  void drop(ClientCall<?, ?> call, boolean isSilent) {
    if (!isSilent) {
      cancel(call);
      return;
    }
    if (open.size() == OPEN_MAX) {
      cancel(open.remove());
    }
    open.add(call);
  }

  void cancelAll() {
    while (!open.isEmpty()) {
      cancel(open.remove());
    }
  }

  private static void cancel(ClientCall<?, ?> call) {
    call.cancel("no longer needed", null);
  }
}
