package io.leasehold.server.config;

import java.util.stream.Collectors;

/** Prints the help for the command line and the table of settings for the documentation. */
public final class Usage {
  private Usage() {}

  /** Returns what {@code --help} prints. */
  public static String help() {
    StringBuilder text = new StringBuilder(4096);
    text.append("Usage: leasehold-server [OPTION]...\n\n")
        .append("Runs one member of a Leasehold cluster. Every option can also be set in the file")
        .append(" named by\n--config-file, or as an environment variable LEASEHOLD_<OPTION>.")
        .append(
            " The flags, files and\nETCD_<OPTION> variables of etcd 3.5 and 3.6 are also accepted.\n\n");
    for (Option option : Option.values()) {
      text.append("  --").append(option.flag()).append(' ').append(option.valueName()).append('\n');
      text.append("        ").append(option.purpose()).append('\n');
      if (!option.defaultValue().isEmpty()) {
        text.append("        Default: ").append(option.defaultValue()).append('\n');
      }
    }
    return text.append("  --help\n        Print this help and exit.\n")
        .append(
            "  --check-config\n        Check the settings, the files they refer to and the data directory, and exit.\n")
        .append("  --version\n        Print the version and exit.\n")
        .toString();
  }

  /**
   * Returns what {@code --check-config} prints for valid settings: one {@code KEY: VALUE} a line.
   */
  public static String summary(ServerConfig config) {
    return line(Option.NAME, config.name())
        + line(Option.DATA_DIR, config.dataDirectory().toString())
        + line(
            Option.ADVERTISE_CLIENT_URLS,
            config.clientPort().advertisedUrls().stream()
                .map(HttpUrl::toString)
                .collect(Collectors.joining(",")));
  }

  private static String line(Option option, String value) {
    return option.flag() + ": " + value + "\n";
  }

  /** Returns the table of etcd's other flags in {@code docs/start/in-place-of-etcd.md}. */
  static String etcdTable() {
    StringBuilder table = new StringBuilder("| flags | treatment | reason |\n|---|---|---|\n");
    for (EtcdFlag group : EtcdFlag.values()) {
      table.append(
          "| %s | %s | %s |\n"
              .formatted(
                  group.names().stream()
                      .map(name -> "`" + name.flag() + "`")
                      .collect(Collectors.joining(", ")),
                  group.isRefused() ? "refused" : "no effect",
                  group.reason()));
    }
    return table.toString();
  }

  /** Returns the table of {@code docs/reference/configuration.md}. */
  public static String markdownTable() {
    StringBuilder table = new StringBuilder(4096);
    table.append("| flag and file key | environment | value | default | description |\n");
    table.append("|---|---|---|---|---|\n");
    for (Option option : Option.values()) {
      table
          .append("| `")
          .append(option.flag())
          .append("` | `")
          .append(option.environment())
          .append("` | `")
          .append(option.valueName().replace("|", "\\|"))
          .append("` | ")
          .append(option.defaultValue().isEmpty() ? "none" : option.defaultValue())
          .append(" | ")
          .append(option.purpose())
          .append(" |\n");
    }
    return table.toString();
  }
}
