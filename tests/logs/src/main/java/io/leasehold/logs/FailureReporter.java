package io.leasehold.logs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestExecutionResult.Status;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Prints the log files of a failed test, and the reason for a skipped one. JUnit finds this class
 * on the class path, and calls it on the thread of the test.
 */
public final class FailureReporter implements TestExecutionListener {
  private final PrintStream console;

  /** The directory in which Maven keeps the output of tests; null in an IDE. */
  private final @Nullable String reports;

  /** Writes past {@code System.err}, which Maven redirects to a file. */
  public FailureReporter() {
    this(
        new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8),
        System.getProperty("leasehold.reports"));
  }

  FailureReporter(PrintStream console, @Nullable String reports) {
    this.console = console;
    this.reports = reports;
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (result.getStatus() == Status.SUCCESSFUL) {
      return;
    }
    // The first segment names the engine, and the second the outermost class.
    String testClass =
        test.getUniqueIdObject().getSegments().stream()
            .skip(1)
            .map(UniqueId.Segment::getValue)
            .findFirst()
            .orElse("");
    String name = testClass + (test.isTest() ? "." + test.getLegacyReportingName() : "");
    if (result.getStatus() == Status.ABORTED) {
      String reason = result.getThrowable().map(Throwable::getMessage).orElse("");
      console.println("Skipped " + name + ": " + reason.strip().lines().findFirst().orElse(""));
      return;
    }
    StringBuilder text = new StringBuilder("Failed " + name);
    if (reports != null) {
      text.append("\n  report and output: " + reports + "/" + testClass + "*.txt");
    }
    MemberLogFiles.existing().forEach(log -> text.append("\n  log of a member: ").append(log));
    console.println(text);
  }
}
