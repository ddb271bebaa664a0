package io.leasehold.cli.command;

import io.leasehold.cli.flag.Flag;
import java.util.List;

/**
 * Describes a command: its name, arguments, flags and action.
 *
 * @param name one word, or two for a subcommand
 * @param arguments the argument synopsis for the help
 * @param about what it does, in one sentence without a full stop
 * @param flags its flags in addition to the global ones
 * @param hasTable whether it supports {@code -w table}
 * @param usesEngine whether it reads or writes member data on this machine
 */
public record CliCommand(
    String name,
    String arguments,
    String about,
    List<Flag> flags,
    boolean hasTable,
    boolean usesEngine,
    Action action) {
  /** Runs a command and returns the exit code. */
  @FunctionalInterface
  public interface Action {
    /**
     * Does it.
     *
     * @throws CommandException with what went wrong
     */
    int run(Invocation invocation) throws InterruptedException;
  }

  /** Runs a command that succeeds unless it throws. */
  @FunctionalInterface
  interface Steps {
    void run(Invocation invocation) throws InterruptedException;
  }

  static CliCommand of(String name, String arguments, String about, Steps steps, Flag... flags) {
    return ending(
        name,
        arguments,
        about,
        call -> {
          steps.run(call);
          return ExitCode.OK.number();
        },
        flags);
  }

  /** A command that chooses how it ends. */
  static CliCommand ending(
      String name, String arguments, String about, Action action, Flag... flags) {
    return new CliCommand(name, arguments, about, List.of(flags), false, false, action);
  }

  CliCommand withTable() {
    return new CliCommand(name, arguments, about, flags, true, usesEngine, action);
  }

  CliCommand withEngine() {
    return new CliCommand(name, arguments, about, flags, hasTable, true, action);
  }
}
