package io.leasehold.cli;

import io.leasehold.cli.command.CliCommand;
import io.leasehold.cli.command.CommandTable;
import io.leasehold.cli.command.ExitCode;
import io.leasehold.cli.flag.Flag;
import java.util.List;
import java.util.stream.Collectors;

/** Prints the generated part of {@code docs/reference/leasectl.md}. */
final class Reference {
  private Reference() {}

  public static void main(String[] arguments) {
    System.out.print(markdown());
  }

  private static String flags(List<Flag> flags) {
    return flags.stream().map(flag -> "`--" + flag.name() + "`").collect(Collectors.joining(", "));
  }

  static String markdown() {
    StringBuilder out = new StringBuilder("| command | description | flags |\n|---|---|---|\n");
    for (CliCommand command : CommandTable.all()) {
      String words = (command.name() + " " + command.arguments()).strip().replace("|", "\\|");
      out.append("| `%s` | %s | %s |\n".formatted(words, command.about(), flags(command.flags())));
    }
    out.append("\n| global flag | default | description |\n|---|---|---|\n");
    for (Flag flag : CommandTable.globalFlags()) {
      String letter = flag.letter() == ' ' ? "" : ", `-" + flag.letter() + "`";
      String standard = flag.standard().isEmpty() ? "" : "`" + flag.standard() + "`";
      out.append("| `--%s`%s | %s | %s |\n".formatted(flag.name(), letter, standard, flag.about()));
    }
    out.append("\n| exit code | when |\n|---|---|\n");
    for (ExitCode code : ExitCode.values()) {
      out.append("| %d | %s |\n".formatted(code.number(), code.about()));
    }
    return out.toString();
  }
}
