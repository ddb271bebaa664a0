package io.leasehold.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.cli.start.StubMember;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which uses of {@code lock --permits} are refused. */
final class PermitsTest {
  @ParameterizedTest
  @CsvSource({
    "2, --once=a, cannot be used with --once:",
    "1, --once-per=day, cannot be used with --once-per",
    "2, --from=03:00, cannot be used with --from",
    "2, --zone=UTC, cannot be used with --zone",
    "0, --wait=0, must be from 1",
    "-1, --wait=0, must be from 1",
    "4294967297, --wait=0, must be from 1"
  })
  void aMeaninglessUseIsRefused(String permits, String flag, String error)
      throws InterruptedException {
    try (StubMember member = new StubMember()) {
      CommandResult result =
          CommandResult.at(
              member.endpoint(), "lock", "a", "--permits=" + permits, flag, "--", "true");
      assertThat(result.code()).isNotZero();
      assertThat(result.err()).contains("--permits " + error);
    }
  }
}
