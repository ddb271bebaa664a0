package io.leasehold.cli.it;

import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.HostPrograms;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Starts leasectl from its distribution as a separate process. */
final class LeasectlProcess {
  /**
   * Lets the command receive INT, if the system's {@code env} supports this. A process inherits
   * ignored signals, and background test runs, as under nohup, ignore INT.
   */
  private static final List<String> RESET_SIGNALS =
      HostPrograms.works("env", "--default-signal=HUP,INT", "true")
          ? List.of("env", "--default-signal=HUP,INT")
          : List.of();

  private LeasectlProcess() {}

  /** Starts it with an empty standard input. */
  static ChildProcess start(String endpoints, String... words) {
    ChildProcess leasectl = startTyping(endpoints, words);
    leasectl.endInput();
    return leasectl;
  }

  /** Starts it so that it reads what is typed. */
  static ChildProcess startTyping(String endpoints, String... words) {
    return start(Map.of("LEASECTL_ENDPOINTS", endpoints), words);
  }

  /** Starts it with further environment variables. */
  static ChildProcess start(Map<String, String> environment, String... words) {
    return startUnder(RESET_SIGNALS, environment, words);
  }

  /** Starts it through a program that prepares its process. */
  static ChildProcess startUnder(
      List<String> wrapper, Map<String, String> environment, String... words) {
    List<String> command = new ArrayList<>(wrapper);
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // Without it, JDK 24 and newer print a warning into the output.
    command.add("--enable-native-access=ALL-UNNAMED");
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-Xmx128m", "-cp"));
    command.add(Distribution.ROOT.resolve("clients/leasectl/target/dist/lib") + "/*");
    command.add("io.leasehold.cli.Main");
    return ChildProcess.start(environment, command, words);
  }
}
