package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.HostPrograms.Ended;
import java.util.List;
import java.util.Map;

/** Runs the real etcdctl. Test thread only. */
public final class Etcdctl {

  private Etcdctl() {}

  /** Skips the test, and says so, where etcdctl is not installed. */
  public static void assumeInstalled() {
    Programs.assume(
        Programs.isInstalled("etcdctl", "version"),
        "etcdctl is not installed (Debian package etcd-client)");
  }

  /** Runs a command that must end well and returns what it printed. */
  static String output(String endpoints, String... arguments) {
    Ended result = run(endpoints, arguments);
    assertThat(result.exitCode()).as(result.output()).isZero();
    return result.output();
  }

  /** Runs a command, whatever comes of it. */
  static Ended run(String endpoints, String... arguments) {
    return runWithInput(endpoints, "", arguments);
  }

  /** Runs a command with the given text as its standard input. */
  static Ended runWithInput(String endpoints, String input, String... arguments) {
    ChildProcess etcdctl = start(endpoints, arguments);
    etcdctl.type(input);
    return etcdctl.finish();
  }

  /** Starts a command that goes on. */
  public static ChildProcess start(String endpoints, String... arguments) {
    return ChildProcess.start(
        Map.of("ETCDCTL_API", "3"), List.of("etcdctl", "--endpoints=" + endpoints), arguments);
  }

  /** Grants a lease, checks what etcdctl prints, and returns the ID. */
  static String grant(String endpoints, int ttlSeconds) {
    String printed = output(endpoints, "lease", "grant", String.valueOf(ttlSeconds));
    assertThat(printed).matches("lease [0-9a-f]{16} granted with TTL\\(" + ttlSeconds + "s\\)\n");
    return printed.split(" ", -1)[1];
  }
}
