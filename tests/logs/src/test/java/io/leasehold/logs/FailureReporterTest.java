package io.leasehold.logs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.support.descriptor.AbstractTestDescriptor;
import org.junit.platform.launcher.TestIdentifier;

final class FailureReporterTest {
  @TempDir Path home;
  @TempDir Path reports;

  private String report(TestExecutionResult result) {
    UniqueId id = UniqueId.parse("[engine:junit-jupiter]/[class:a.LocksIT]/[method:waits()]");
    TestDescriptor test =
        new AbstractTestDescriptor(id, "waits()") {
          @Override
          public TestDescriptor.Type getType() {
            return TestDescriptor.Type.TEST;
          }
        };
    ByteArrayOutputStream console = new ByteArrayOutputStream();
    new FailureReporter(new PrintStream(console, true, UTF_8), reports.toString())
        .executionFinished(TestIdentifier.from(test), result);
    return console.toString(UTF_8);
  }

  @Test
  void onlyAFailureKeepsAndNamesTheLogsThatStillExist() throws IOException {
    Path shared = Files.writeString(home.resolve("shared.log"), "ready");
    Path copy = Path.of(reports + "/members" + shared);
    MemberLogFiles.add(shared);
    MemberLogFiles.add(shared);
    for (int i = 0; i < 2 * MemberLogFiles.FILES_MAX; i++) {
      Path ofPassedTest = Files.createFile(home.resolve(i + ".log"));
      MemberLogFiles.add(ofPassedTest);
      Files.delete(ofPassedTest);
    }

    assertThat(report(TestExecutionResult.successful())).isEmpty();
    assertThat(report(TestExecutionResult.failed(new AssertionError())).lines())
        .containsExactly(
            "Failed a.LocksIT.waits()",
            "  report and output: " + reports + "/a.LocksIT*.txt",
            "  log of a member: " + copy);
    assertThat(copy).hasContent("ready");
  }

  @Test
  void aSkippedTestSaysWhy() {
    assertThat(report(TestExecutionResult.aborted(new Exception("zsh is not installed"))).lines())
        .containsExactly("Skipped a.LocksIT.waits(): zsh is not installed");
  }
}
