package io.leasehold.cli;

import io.leasehold.cli.command.CliCommand;
import io.leasehold.cli.command.CommandTable;
import io.leasehold.cli.command.ExitCode;
import io.leasehold.cli.flag.Flag;
import java.util.List;

/** Formats the output of {@code --help}. */
final class Help {
  private static final int NAME_WIDTH = 34;

  private Help() {}

  static String of(List<CliCommand> commands) {
    StringBuilder out =
        new StringBuilder(
            "leasectl: the command-line client for Leasehold. It also works with etcd.\n");
    out.append("\nUsage: leasectl COMMAND [FLAGS] [ARGUMENTS]\n\nCommands\n");
    for (CliCommand command : commands) {
      line(out, command.name(), command.about());
    }
    flags(out, "Global flags", CommandTable.globalFlags());
    out.append(
        "\nGlobal flags can also be set in the environment, for example LEASECTL_ENDPOINTS or ETCDCTL_ENDPOINTS."
            + "\nIf neither is set, leasectl reads LEASEHOLD_ENDPOINTS, as all Leasehold clients do."
            + "\n\nExit codes\n");
    for (ExitCode code : ExitCode.values()) {
      line(out, Integer.toString(code.number()), code.about().replace("`", ""));
    }
    return out.append("\nRun leasectl COMMAND --help for the arguments and flags of a command.\n")
        .toString();
  }

  static String of(CliCommand command) {
    StringBuilder out =
        new StringBuilder("Usage: leasectl ")
            .append(command.name())
            .append(command.flags().isEmpty() ? "" : " [FLAGS]")
            .append(command.arguments().isEmpty() ? "" : " " + command.arguments())
            .append("\n\n")
            .append(command.about())
            .append(".\n");
    if (!command.flags().isEmpty()) {
      flags(out, "Flags", command.flags());
    }
    return out.append("\nRun leasectl --help for the global flags.\n").toString();
  }

  private static void flags(StringBuilder out, String title, List<Flag> flags) {
    out.append('\n').append(title).append('\n');
    for (Flag flag : flags) {
      String letter = flag.letter() == ' ' ? "" : "-" + flag.letter() + ", ";
      boolean isSwitch = flag.kind() == Flag.Kind.SWITCH;
      boolean isPlain =
          flag.standard().isEmpty() || flag.standard().equals(isSwitch ? "false" : "0");
      line(out, letter + "--" + flag.name() + (isPlain ? "" : "=" + flag.standard()), flag.about());
    }
  }

  private static void line(StringBuilder out, String name, String about) {
    out.append("  ")
        .append(name)
        .append(" ".repeat(Math.max(1, NAME_WIDTH - name.length())))
        .append(about)
        .append('\n');
  }
}
