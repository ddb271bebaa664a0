package io.leasehold.cli.command;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/** Implements the {@code version} command. */
final class VersionCommand {
  /** The version of etcd's API that leasectl uses. */
  private static final String API = "3.5";

  private VersionCommand() {}

  static CliCommand command() {
    return CliCommand.of(
        "version",
        "",
        "Prints the version",
        call -> call.print("leasectl version: " + version() + "\nAPI version: " + API + "\n"));
  }

  private static String version() {
    Properties properties = new Properties();
    try (InputStream in =
        VersionCommand.class.getResourceAsStream("/io/leasehold/cli/version.properties")) {
      if (in != null) {
        properties.load(in);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return properties.getProperty("version", "unknown");
  }
}
