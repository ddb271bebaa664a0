package io.leasehold.cli.wire;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which starting members cannot have a log. */
final class StartingMembersTest {
  @ParameterizedTest
  @CsvSource({
    "all 3 members must be up to bootstrap the cluster; waiting for n2, true",
    "member n1 is waiting for a leader to register it, true",
    "member n1 is waiting for a leader to carry out the replacement, true",
    "member n1 is waiting to be added to the voters, false"
  })
  void onlyAMemberThatHasNotRunRaftHasNoLog(String report, boolean expected) {
    assertThat(StartingMembers.isWaitingWithoutLog("a:2379 is starting: " + report))
        .isEqualTo(expected);
  }
}
