package io.leasehold.raft.jraft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PendingCallsTest {
  private static final long TIMEOUT = 100;
  private final PendingCalls calls = new PendingCalls();

  private PendingCalls.Call send(long id) {
    PendingCalls.Call call =
        new PendingCalls.Call((result, error) -> {}, true, false, 0, TIMEOUT, id);
    calls.add(id, call);
    return call;
  }

  @Test
  void callTimesOutOnlyOnceItsTransferHasStopped() {
    PendingCalls.Call call = send(1);
    calls.progressed(RaftLinkService.ARRIVING, 950);

    assertThat(calls.takeOverdue(1049)).isEmpty();
    assertThat(calls.takeOverdue(1050)).containsExactly(call);
    assertThat(calls.bytes()).isZero();
  }

  @Test
  void responseGivesTimeToLaterCallsButNotToOneThatThePeerSkipped() {
    PendingCalls.Call skipped = send(1);
    PendingCalls.Call later = send(3);
    calls.progressed(2, 90);

    assertThat(calls.takeOverdue(100)).containsExactly(skipped);
    assertThat(calls.takeOverdue(190)).containsExactly(later);
  }
}
