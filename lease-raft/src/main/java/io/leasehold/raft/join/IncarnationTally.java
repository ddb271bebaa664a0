package io.leasehold.raft.join;

import java.util.Collection;
import java.util.Collections;
import java.util.List;

/**
 * Decides which incarnation a new data directory joins. It has none to compare, and a name may lead
 * into a neighbour with the same cluster ID. One thread at a time.
 *
 * <p>It joins the incarnation that most of its peers answer for. Its list of peers may name members
 * that are gone, so most of the answers also suffice, but only in several rounds in a row: a peer
 * that disagrees may miss one round.
 */
final class IncarnationTally {
  /** The answer of a peer that knows no incarnation, and the verdict while none has won. */
  static final long NONE = 0;

  private static final int ROUNDS_WITHOUT_MAJORITY = 3;

  private long leading = NONE;
  private int roundsInARow;

  /**
   * Counts the answers of one round, and returns the incarnation to join, or {@link #NONE}.
   *
   * @param peers how many were asked
   */
  long count(Collection<Long> answers, int peers) {
    List<Long> known = answers.stream().filter(answer -> answer != NONE).toList();
    long commonest =
        known.stream().filter(answer -> isMost(answer, known, known.size())).findAny().orElse(NONE);
    roundsInARow = commonest == leading ? roundsInARow + 1 : 1;
    leading = commonest;
    boolean hasWon = isMost(leading, known, peers) || roundsInARow >= ROUNDS_WITHOUT_MAJORITY;
    return hasWon ? leading : NONE;
  }

  /** Returns whether most answers of the last round named one incarnation. */
  boolean hasCandidate() {
    return leading != NONE;
  }

  /** Returns whether the answers name more than one incarnation. */
  static boolean differ(Collection<Long> answers) {
    return answers.stream().filter(answer -> answer != NONE).distinct().count() > 1;
  }

  private static boolean isMost(long incarnation, List<Long> answers, int total) {
    return 2 * Collections.frequency(answers, incarnation) > total;
  }
}
