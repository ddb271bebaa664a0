package io.leasehold.logs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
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
    for (Path log : MemberLogFiles.existing()) {
      text.append("\n  log of a member: ").append(copyToReports(log));
    }
    console.println(text);
  }

  /**
   * Returns the copy, or the log itself if there can be none. JUnit deletes the temporary directory
   * of a parameterized class even after a failure.
   */
  private Path copyToReports(Path log) {
    if (reports == null) {
      return log;
    }
    try {
      Path copy = Path.of(reports, "members", log.toAbsolutePath().normalize().toString());
      Files.createDirectories(requireNonNull(copy.getParent()));
      return Files.copy(log, copy, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      return log;
    }
  }
}
