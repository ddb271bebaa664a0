package io.leasehold.bench.measure;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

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
