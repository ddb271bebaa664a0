package io.leasehold.cli;

import io.leasehold.cli.command.CliCommand;
import io.leasehold.cli.command.CommandException;
import io.leasehold.cli.command.CommandTable;
import io.leasehold.cli.command.ExitCode;
import io.leasehold.cli.command.Invocation;
import io.leasehold.cli.command.Terminal;
import io.leasehold.cli.flag.Flag;
import io.leasehold.cli.flag.FlagException;
import io.leasehold.cli.flag.Flags;
import io.leasehold.cli.time.Clocks;
import io.leasehold.cli.wire.WireException;
import io.leasehold.client.LeaseholdException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Runs a leasectl command line and returns its exit code, without exiting the process. One thread.
 */
public final class Leasectl {
  private static final String PREFIX = "LEASECTL";
  private static final String ETCD_PREFIX = "ETCDCTL";
  private static final Set<String> TAKING_BYTES =
      Set.of(
          "put", "get", "del", "watch", "lock", "role grant-permission", "role revoke-permission");

  private final List<CliCommand> commands = CommandTable.all();
  private final Map<String, String> environment;
  private final Terminal terminal;
  private final Clocks clocks;

  public Leasectl(Map<String, String> environment, Terminal terminal, Clocks clocks) {
    this.environment = environment;
    this.terminal = terminal;
    this.clocks = clocks;
  }

  /** Runs a command line and returns its exit code. Prints an error as one line. */
  public int run(List<String> words) throws InterruptedException {
    try {
      return found(words);
    } catch (CommandException e) {
      return failed(e.code(), String.valueOf(e.getMessage()));
    } catch (FlagException | WireException | LeaseholdException | UncheckedIOException e) {
      return failed(ExitCode.FAILED, String.valueOf(e.getMessage()));
    }
  }

  private int failed(ExitCode code, String message) {
    terminal.out().flush();
    terminal.err().println("Error: " + message);
    return code.number();
  }

  private int found(List<String> words) throws InterruptedException {
    List<Integer> names = nameIndexes(words);
    String first = names.isEmpty() ? "" : CommandTable.resolved(words.get(names.get(0)));
    if (first.isEmpty() || first.equals("help")) {
      terminal.out().print(Help.of(commands));
      return ExitCode.OK.number();
    }
    String second = names.size() < 2 ? "" : first + " " + words.get(names.get(1));
    for (CliCommand command : commands) {
      boolean isPair = command.name().equals(second);
      if (isPair || command.name().equals(first)) {
        List<String> rest = new ArrayList<>(words);
        if (isPair) {
          rest.remove(names.get(1).intValue());
        }
        rest.remove(names.get(0).intValue());
        return run(command, rest);
      }
    }
    List<CliCommand> group =
        commands.stream().filter(command -> command.name().startsWith(first + " ")).toList();
    if (group.isEmpty()) {
      // The value of an unknown flag looks like a command.
      refuseUnknownFlags(words.subList(0, names.get(0)));
      throw unknown(first, "leasectl --help");
    }
    if (!second.isEmpty() && !second.equals(first + " help")) {
      throw unknown(second, "leasectl " + first + " --help");
    }
    terminal.out().print(Help.of(group));
    return ExitCode.OK.number();
  }

  private static CommandException unknown(String name, String help) {
    return new CommandException(
        ExitCode.FAILED, "unknown command \"" + name + "\" for \"leasectl\"; see " + help);
  }

  private void refuseUnknownFlags(List<String> words) {
    for (String word : words) {
      String name = word.replaceFirst(word.startsWith("--") ? "=.*" : "(?<=^-.).*", "");
      if (word.startsWith("-") && flags().noneMatch(flag -> isNamed(flag, name))) {
        throw new CommandException(
            ExitCode.FAILED, "unknown flag: " + name + "; see leasectl --help");
      }
    }
  }

  /** Returns the global flags and each command's own flags. */
  private Stream<Flag> flags() {
    return Stream.concat(
        CommandTable.globalFlags().stream(),
        commands.stream().flatMap(command -> command.flags().stream()));
  }

  private static boolean isNamed(Flag flag, String word) {
    return word.equals("--" + flag.name()) || word.equals("-" + flag.letter());
  }

  /** Returns the indexes of the first two words that are neither flags nor flag values. */
  private List<Integer> nameIndexes(List<String> words) {
    List<Integer> found = new ArrayList<>();
    for (int i = 0; i < words.size() && found.size() < 2; i++) {
      String word = words.get(i);
      if (word.equals("--")) {
        break;
      }
      if (!word.startsWith("-")) {
        found.add(i);
      } else if (takesNextWord(word)) {
        i++;
      }
    }
    return found;
  }

  private boolean takesNextWord(String word) {
    return flags().anyMatch(flag -> flag.kind() != Flag.Kind.SWITCH && isNamed(flag, word));
  }

  private int run(CliCommand command, List<String> words) throws InterruptedException {
    List<Flag> known = new ArrayList<>(CommandTable.globalFlags());
    known.addAll(command.flags());
    Flags flags;
    try {
      flags = Flags.parse(known, settings(), words);
    } catch (FlagException e) {
      throw new CommandException(
          ExitCode.FAILED, e.getMessage() + "; see leasectl " + command.name() + " --help");
    }
    if (flags.isSet("help")) {
      terminal.out().print(Help.of(command));
      return ExitCode.OK.number();
    }
    if (!TAKING_BYTES.contains(command.name())) {
      words.forEach(CommandException::requireUtf8);
    }
    if (command.usesEngine() && !EngineProcess.isThis()) {
      terminal.out().flush();
      List<String> all = new ArrayList<>(List.of(command.name().split(" ", -1)));
      all.addAll(words);
      return EngineProcess.run(all, flags.arguments());
    }
    try (Invocation invocation = new Invocation(flags, environment, terminal, clocks)) {
      checkFormat(command, invocation.format());
      return invocation.run(command);
    }
  }

  private static void checkFormat(CliCommand command, String format) {
    switch (format) {
      case "simple", "json" -> {}
      case "table" -> {
        if (!command.hasTable()) {
          throw new CommandException(
              ExitCode.NOT_SUPPORTED, "table not supported as output format");
        }
      }
      default ->
          throw new CommandException(
              ExitCode.NOT_SUPPORTED,
              "unsupported output format " + format + "; use simple, table or json");
    }
  }

  /** Returns the values that the environment sets for global flags. */
  private Map<String, String> settings() {
    Map<String, String> settings = new HashMap<>();
    for (Flag flag : CommandTable.globalFlags()) {
      String value = environment.get(flag.variable(PREFIX));
      value = value == null ? environment.get(flag.variable(ETCD_PREFIX)) : value;
      if (value != null && !value.isEmpty()) {
        settings.put(flag.name(), value);
      }
    }
    for (String variable : List.of("ETCDCTL_ENDPOINTS", "LEASEHOLD_ENDPOINTS")) {
      String endpoints = environment.getOrDefault(variable, "");
      if (!endpoints.isBlank()) {
        settings.putIfAbsent("endpoints", endpoints);
      }
    }
    return settings;
  }
}
