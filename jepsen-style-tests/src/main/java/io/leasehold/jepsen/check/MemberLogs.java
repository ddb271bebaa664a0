package io.leasehold.jepsen.check;

import io.leasehold.jepsen.trace.Entry.FaultWindow;
import io.leasehold.jepsen.trace.Trace;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks that no member logs a message that indicates a malfunction, unless an injected fault
 * explains it. Single-threaded.
 */
public final class MemberLogs {
  private static final int LINE_MAX = 300;
  private static final Pattern NOTHING = Pattern.compile("(?!)");

  /** What must not be there. */
  private enum Sign {
    OUT_OF_MEMORY("ran out of memory", "OutOf(Direct)?MemoryError|\\b[Oo]ut of memory\\b"),
    CRASH("crashed", "A fatal error has been detected by the Java Runtime|^#\\s+SIG[A-Z]+"),
    PANIC("gave up", "^panic:|^goroutine \\d+ \\[|\"level\":\"(panic|fatal)\""),
    UNCAUGHT("let an exception pass", "^Exception in thread |Uncaught exception"),
    CORRUPTION("found its data damaged", "\\b[Cc]orrupt(ion|ed)?\\b(?! LogStorage)", "FLIP"),
    // JRaft logs this for any failed log write, whatever the cause.
    STATE_ERROR(
        "has a log that failed",
        "\\bSTATE_ERROR\\b|\\bCorrupted LogStorage\\b",
        "FLIP",
        "DISK_FULL",
        "FAILING_DISK",
        "POWER_CUT"),
    NOT_PRELOADED("runs without what was to change its clock or disk", "cannot be preloaded"),
    STACK_TRACE("printed where it was in its code", "^\\s+at [\\w.$/@<>-]+\\([^()]*\\)");

    private final String words;
    private final Pattern pattern;

    /** Name prefixes of the fault kinds that explain the message. */
    private final Pattern excuses;

    Sign(String words, String pattern, String... excuses) {
      this.words = words;
      this.pattern = Pattern.compile(pattern);
      this.excuses = excuses.length == 0 ? NOTHING : Pattern.compile(String.join("|", excuses));
    }

    private boolean isExcused(FaultWindow fault) {
      return excuses.matcher(fault.kind()).lookingAt();
    }
  }

  private final Trace trace;
  private final Findings findings = new Findings(Property.CLEAN_LOGS);
  private long lines;

  public MemberLogs(Trace trace) {
    this.trace = trace;
  }

  /** Checks the files of a directory whose names end in {@code .log}. */
  public static Verdict judge(Path directory, Trace trace) throws IOException {
    MemberLogs logs = new MemberLogs(trace);
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".log")).sorted().toList()) {
        // Tolerate invalid text: a killed member may have written any bytes.
        try (BufferedReader lines =
            new BufferedReader(
                new InputStreamReader(Files.newInputStream(file), StandardCharsets.UTF_8))) {
          logs.read(file.getFileName().toString().replace(".log", ""), lines);
        }
      }
    }
    return logs.verdict();
  }

  /** Reads what one member wrote. */
  public void read(String member, BufferedReader log) throws IOException {
    String previous = "";
    boolean wasTrace = false;
    for (String line = log.readLine(); line != null; line = log.readLine()) {
      lines++;
      boolean isTrace = Sign.STACK_TRACE.pattern.matcher(line).find();
      // The line before a stack trace describes the error.
      if (isTrace && !wasTrace) {
        found(member, Sign.STACK_TRACE, previous + " " + line.strip());
      } else if (!isTrace) {
        for (Sign sign : Sign.values()) {
          if (sign != Sign.STACK_TRACE && sign.pattern.matcher(line).find()) {
            found(member, sign, line);
          }
        }
      }
      wasTrace = isTrace;
      previous = line;
    }
  }

  private void found(String member, Sign sign, String line) {
    if (trace.faults().stream().anyMatch(sign::isExcused)) {
      findings.count("lines that a fault explains");
    } else {
      findings.violated(
          member
              + " "
              + sign.words
              + ": "
              + (line.length() > LINE_MAX ? line.substring(0, LINE_MAX) + " …" : line));
    }
  }

  public Verdict verdict() {
    findings.figure("lines", lines);
    return lines == 0
        ? Verdict.notApplicable(Property.CLEAN_LOGS, "no member wrote anything")
        : findings.verdict();
  }
}
