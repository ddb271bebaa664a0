package io.leasehold.server.insight.doctor;

import io.leasehold.core.state.HashSamples;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.raft.proto.v1.StateHashesRequest;
import io.leasehold.raft.proto.v1.StateHashesResponse;
import io.leasehold.server.insight.peers.PeerFanOut;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares this member's state hash with those of the other members once a minute, and reports
 * differences in the log and the metrics.
 *
 * <p>It raises no alarm, since a hash cannot show which member is right. Any thread; nothing
 * blocks.
 */
public final class StateHashMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(StateHashMonitor.class);

  /** A start is when a damaged data directory takes effect, so the first round comes early. */
  private static final long FIRST_DELAY_SECONDS = 10;

  private static final long PERIOD_SECONDS = 60;

  private final ReplicatedState state;
  private final PeerFanOut peers;
  private final Counter comparisons;
  private volatile int mismatches;

  public StateHashMonitor(ReplicatedState state, PeerFanOut peers, MeterRegistry registry) {
    this.state = state;
    this.peers = peers;
    this.comparisons =
        Counter.builder("leasehold.state.hash.comparisons")
            .description("Comparisons of this member's state hash with that of another member.")
            .register(registry);
    Gauge.builder("leasehold.state.hash.mismatches", () -> mismatches)
        .description("Members whose state hash differed from this member's in the latest round.")
        .register(registry);
  }

  /** Starts the rounds, which end when the timer is shut down. */
  public void start(ScheduledExecutorService timer) {
    var unused =
        timer.scheduleWithFixedDelay(
            this::ask, FIRST_DELAY_SECONDS, PERIOD_SECONDS, TimeUnit.SECONDS);
  }

  private void ask() {
    try {
      peers.<StateHashesResponse>ask(
          (stub, observer) -> stub.stateHashes(StateHashesRequest.getDefaultInstance(), observer),
          answers -> compare(answers.byMember()));
    } catch (RuntimeException e) {
      // The timer would cancel all later rounds.
      LOG.warn("cannot ask the other members for their state hashes", e);
    }
  }

  private void compare(Map<String, StateHashesResponse> answers) {
    HashSamples own = state.hashSamples();
    int compared = 0;
    int different = 0;
    for (Map.Entry<String, StateHashesResponse> answer : answers.entrySet()) {
      HashSamples.Pair pair =
          own.latestCommon(StateHashMessages.samples(answer.getValue())).orElse(null);
      if (pair == null) {
        continue;
      }
      compared++;
      if (pair.differs()) {
        different++;
        LOG.error(
            "this member's state differs from that of {} at log index {}: the hash is {} here and {} there; run leasectl doctor",
            answer.getKey(),
            pair.index(),
            Long.toHexString(pair.ownHash()),
            Long.toHexString(pair.otherHash()));
      }
    }
    mismatches = different;
    comparisons.increment(compared);
  }
}
