package io.leasehold.client.internal.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EndpointSelectorTest {
  private static final Endpoint A = new Endpoint("a", null);
  private static final Endpoint B = new Endpoint("b", null);
  private static final Endpoint C = new Endpoint("c", null);
  private static final Endpoint X = new Endpoint("x", null);
  private static final Endpoint Y = new Endpoint("y", null);

  private long nowNanos = 5;
  private final EndpointSelector selector =
      new EndpointSelector(List.of(A, B, C), 1, () -> nowNanos);

  /** Fails over the given number of times, and returns the member selected each time. */
  private String left(int times) {
    List<String> next = new ArrayList<>();
    for (int i = 0; i < times; i++) {
      assertThat(selector.leave(selector.current())).isTrue();
      next.add(selector.current().address());
    }
    return String.join("", next);
  }

  @Test
  void endpointsAreTriedRoundRobin() {
    assertThat(selector.current()).isEqualTo(B);
    assertThat(left(5)).isEqualTo("cabca");
    assertThat(selector.leave(B)).as("somebody did so already").isFalse();
  }

  @Test
  void discoveredEndpointsComeAfterConfiguredOnes() {
    selector.addDiscovered(X);
    selector.addDiscovered(Y);
    assertThat(selector.size()).isEqualTo(5);
    assertThat(left(4)).isEqualTo("caxy");
    nowNanos += Duration.ofMinutes(1).toNanos();
    assertThat(left(2)).as("the learned one did for a minute").isEqualTo("xa");
  }

  @Test
  void removingTheCurrentDiscoveredEndpointSelectsAnother() {
    selector.addDiscovered(X);
    assertThat(left(3)).isEqualTo("cax");
    selector.removeDiscovered(X);
    assertThat(selector.current()).isEqualTo(A);
    assertThat(selector.discovered()).isEmpty();
  }

  @Test
  void aMemberThatWasJustSilentIsSkippedDuringAnElection() {
    Status noLeader = Status.UNAVAILABLE.withDescription("etcdserver: no leader");
    selector.note(A, Status.DEADLINE_EXCEEDED);
    selector.note(B, noLeader);
    assertThat(left(4)).isEqualTo("cbcb");
    nowNanos += Duration.ofSeconds(5).toNanos();
    assertThat(left(2)).as("it may be the only member with a quorum").contains("a");
  }

  @Test
  void singleEndpointHasNoFailover() {
    assertThat(new EndpointSelector(List.of(A), 0, () -> nowNanos).leave(A)).isFalse();
  }
}
