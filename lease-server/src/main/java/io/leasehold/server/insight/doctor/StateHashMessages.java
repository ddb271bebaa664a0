package io.leasehold.server.insight.doctor;

import io.leasehold.core.state.HashSamples;
import io.leasehold.raft.proto.v1.StateHashesResponse;

/** Converts samples of the state hash to and from the message between members. */
final class StateHashMessages {
  private StateHashMessages() {}

  static StateHashesResponse message(HashSamples samples) {
    return StateHashesResponse.newBuilder()
        .setIncarnation(samples.incarnation())
        .putAllByIndex(samples.byIndex())
        .build();
  }

  static HashSamples samples(StateHashesResponse message) {
    return new HashSamples(message.getIncarnation(), message.getByIndexMap());
  }
}
