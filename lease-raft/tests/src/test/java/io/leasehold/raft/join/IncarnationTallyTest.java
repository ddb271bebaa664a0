package io.leasehold.raft.join;

import static io.leasehold.raft.join.IncarnationTally.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which incarnation a new data directory joins. */
final class IncarnationTallyTest {
  private static final long OURS = 11;
  private static final long THEIRS = 22;

  private final IncarnationTally tally = new IncarnationTally();

  @Test
  void majorityOfThePeersDecidesAtOnce() {
    assertThat(tally.count(List.of(THEIRS, OURS, OURS, OURS), 4)).isEqualTo(OURS);
    assertThat(new IncarnationTally().count(List.of(OURS), 1)).isEqualTo(OURS);
  }

  @Test
  void peerThatMissesARoundDoesNotEndATie() {
    for (int i = 0; i < 10; i++) {
      assertThat(tally.count(List.of(THEIRS), 2)).isEqualTo(NONE);
      assertThat(tally.count(List.of(THEIRS, OURS), 2)).isEqualTo(NONE);
    }
    assertThat(tally.count(List.of(OURS, OURS), 2)).isEqualTo(OURS);
  }

  @Test
  void peersThatAnswerInTurnDoNotEndATie() {
    for (int i = 0; i < 10; i++) {
      assertThat(tally.count(List.of(THEIRS), 2)).isEqualTo(NONE);
      assertThat(tally.count(List.of(OURS), 2)).isEqualTo(NONE);
    }
  }

  @Test
  void onlyPeerThatIsLeftDecidesInTheThirdRoundThatItAnswers() {
    for (int i = 0; i < 10; i++) {
      assertThat(tally.count(List.of(), 4)).isEqualTo(NONE);
    }
    assertThat(tally.count(List.of(OURS, NONE), 4)).isEqualTo(NONE);
    assertThat(tally.count(List.of(OURS, NONE), 4)).isEqualTo(NONE);
    assertThat(tally.count(List.of(OURS, NONE), 4)).isEqualTo(OURS);
  }

  @Test
  void peerWithoutAnIncarnationDisagreesWithNobody() {
    assertThat(IncarnationTally.differ(List.of(OURS, NONE, OURS))).isFalse();
    assertThat(IncarnationTally.differ(List.of(OURS, NONE, THEIRS))).isTrue();
  }
}
