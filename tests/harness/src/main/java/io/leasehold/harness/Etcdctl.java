package io.leasehold.harness;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.HostPrograms.Ended;
import java.util.List;
import java.util.Map;

/** Runs the real etcdctl against members under test. Test thread only. */
public final class Etcdctl {
  private Etcdctl() {}

  /** Skips the test, and says so, where etcdctl is not installed. */
  public static void assumeInstalled() {
    assumeTrue(
        HostPrograms.works("etcdctl", "version"),
        "etcdctl is not installed (Debian package etcd-client)");
  }

  /** Runs a command that must succeed, and returns its output. */
  public static String output(String endpoints, String... arguments) {
    Ended result = run(endpoints, arguments);
    if (result.exitCode() != 0) {
      throw new AssertionError("etcdctl: exit code " + result.exitCode() + "\n" + result.output());
    }
    return result.output();
  }

  /** Runs a command that may fail. */
  public static Ended run(String endpoints, String... arguments) {
    return runWithInput(endpoints, "", arguments);
  }

  /** Runs a command with the given text as its standard input. */
  public static Ended runWithInput(String endpoints, String input, String... arguments) {
    ChildProcess etcdctl = start(endpoints, arguments);
    etcdctl.type(input);
    return etcdctl.finish();
  }

  /** Starts a command without waiting for its end. */
  public static ChildProcess start(String endpoints, String... arguments) {
    return ChildProcess.start(
        Map.of("ETCDCTL_API", "3"), List.of("etcdctl", "--endpoints=" + endpoints), arguments);
  }

  /** Grants a lease, checks what etcdctl prints, and returns the ID. */
  public static String grant(String endpoints, int ttlSeconds) {
    String printed = output(endpoints, "lease", "grant", String.valueOf(ttlSeconds));
    if (!printed.matches("lease [0-9a-f]{16} granted with TTL\\(" + ttlSeconds + "s\\)\n")) {
      throw new AssertionError("etcdctl lease grant printed: " + printed);
    }
    return printed.split(" ", -1)[1];
  }
}
