package io.leasehold.launch;

import java.io.PrintStream;
import java.util.Map;
import java.util.Properties;

/** Holds what the script passes on: its settings, the environment and the terminal. */
record Script(
    Properties properties, Map<String, String> environment, PrintStream out, PrintStream err) {
  static LaunchException notBuilt() {
    return new LaunchException("not built yet; run ./leasehold up first.");
  }

  /** Returns a setting; the script lists them. */
  String get(String name) {
    return properties.getProperty("leasehold." + name, "");
  }

  String name() {
    return get("command");
  }

  /** Whether to only validate the command, which the script runs again after a build. */
  boolean isDryRun() {
    return !get("dry-run").isEmpty();
  }
}
