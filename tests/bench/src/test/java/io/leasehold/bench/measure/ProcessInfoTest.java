package io.leasehold.bench.measure;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("tools")
final class ProcessInfoTest {
  @Test
  void ownVersionIsFound() {
    assertThat(ProcessInfo.javaVersion(ProcessHandle.current().pid()))
        .isEqualTo(System.getProperty("java.version"));
  }

  @Test
  void aProcessThatIsNotRunningHasNoVersion() {
    assertThat(ProcessInfo.javaVersion(0)).isEmpty();
  }
}
