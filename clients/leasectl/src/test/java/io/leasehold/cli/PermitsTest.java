package io.leasehold.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.cli.start.StubMember;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how {@code lock --permits} differs from an exclusive lock. */
final class PermitsTest {
  @Test
  void aPermitExportsNoFencingToken(@TempDir Path temp) throws InterruptedException {
    Path seen = temp.resolve("seen");
    String script = "echo \"token=${LEASE_LOCK_TOKEN-unset} revision=$ETCD_LOCK_REV\" >\"$0\"";
    try (StubMember member = new StubMember().acceptingAll()) {
      CommandResult result =
          CommandResult.at(
              member.endpoint(),
              "lock",
              "a",
              "--permits=2",
              "--",
              "sh",
              "-c",
              script,
              seen.toString());
      assertThat(result.code()).as(result.err()).isZero();
      assertThat(seen).hasContent("token= revision=1");
    }
  }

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
