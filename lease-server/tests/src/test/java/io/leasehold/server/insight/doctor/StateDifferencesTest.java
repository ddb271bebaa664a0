package io.leasehold.server.insight.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.proto.v1.FactsResponse;
import io.leasehold.raft.proto.v1.StateHashesResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;

/** Tests which member is blamed when the members report their hashes at different log indexes. */
final class StateDifferencesTest {
  private static final List<String> THREE = List.of("n1", "n2", "n3");
  private static final List<String> FIVE = List.of("n1", "n2", "n3", "n4", "n5");

  /** Returns the samples that HashSampler has after it has seen a range of indexes. */
  private static FactsResponse member(long first, long last, LongPredicate isAlteredAt) {
    Map<Integer, Long> slots = new HashMap<>();
    for (long index = first; index <= last; index++) {
      slots.put(Long.numberOfTrailingZeros(index), index);
    }
    StateHashesResponse.Builder hashes = StateHashesResponse.newBuilder().setIncarnation(7);
    for (long index : slots.values()) {
      hashes.putByIndex(index, isAlteredAt.test(index) ? -index : index);
    }
    return FactsResponse.newBuilder().setStateHashes(hashes).build();
  }

  private static FactsResponse healthy(long first, long last) {
    return member(first, last, index -> false);
  }

  private static StateDifferences of(FactsResponse... members) {
    Map<String, FactsResponse> facts = new HashMap<>();
    for (FactsResponse member : members) {
      facts.put("n" + (facts.size() + 1), member);
    }
    return new StateDifferences(facts);
  }

  @Test
  void alteredMemberIsNamedWhereverEachMemberStandsInABusyLog() {
    int restart = 37;
    int lagMax = 4;
    for (int index = restart + 8 * lagMax; index < 200; index++) {
      for (int first = index; first <= index + lagMax; first++) {
        for (int second = index; second <= index + lagMax; second++) {
          for (int third = index; third <= index + lagMax; third++) {
            FactsResponse altered = member(restart, second, any -> true);
            assertThat(of(healthy(1, first), altered, healthy(1, third)).outliers(THREE))
                .as("members at %d, %d and %d", first, second, third)
                .containsExactly("n2");
          }
        }
      }
    }
  }

  @Test
  void agreementBeforeADifferenceBlamesNobody() {
    StateDifferences differences =
        of(healthy(1, 100), member(1, 100, index -> index > 70), healthy(1, 70));
    assertThat(differences.outliers(THREE)).isEmpty();
    assertThat(differences.undecided(THREE)).containsExactly("n1", "n2");
  }

  @Test
  void anOlderDifferenceOfAnotherMemberDoesNotShiftTheBlame() {
    FactsResponse alteredLate = member(1, 100, index -> index > 70);
    FactsResponse alteredEarly = member(1, 66, index -> index > 20);
    FactsResponse restarted = healthy(90, 100);
    FactsResponse lagging = healthy(1, 70);
    assertThat(of(alteredLate, alteredEarly, restarted, lagging, lagging).outliers(FIVE))
        .containsExactly("n2");
  }

  @Test
  void aDifferenceThatHasEndedIsNotReported() {
    FactsResponse recovered = member(1, 100, index -> index <= 70);
    StateDifferences differences = of(healthy(1, 100), recovered, healthy(1, 100));
    assertThat(differences.outliers(THREE)).isEmpty();
    assertThat(differences.undecided(THREE)).isEmpty();
  }

  @Test
  void aLearnerIsNoEvidenceAgainstAVoter() {
    FactsResponse recoveredLearner = member(1, 116, index -> index <= 71);
    StateDifferences differences =
        of(healthy(89, 119), healthy(1, 78), healthy(96, 120), recoveredLearner);
    assertThat(differences.outliers(THREE)).isEmpty();
  }

  @Test
  void aMemberThatAMajorityAgreesWithIsNotBlamed() {
    FactsResponse recovered = member(1, 100, index -> index <= 70);
    assertThat(of(healthy(1, 70), recovered, healthy(1, 100)).outliers(THREE)).isEmpty();
  }
}
