package io.leasehold.core.command;

import java.util.ArrayList;
import java.util.List;

/**
 * Wraps a command in the Raft log with its request ID and the client that sent it.
 *
 * <p>Applying uses the command, and the client's user for permission checks (rule S10).
 *
 * @param request {@link RequestId#NONE} for commands of the lessor and of members
 * @param client {@link ClientIdentity#NONE} when it is not known
 */
public record LoggedCommand(RequestId request, ClientIdentity client, Command command) {

  /** Returns the command without a request. */
  public static LoggedCommand of(Command command) {
    return new LoggedCommand(RequestId.NONE, ClientIdentity.NONE, command);
  }

  /** Returns the commands without requests, in order. */
  public static List<LoggedCommand> of(List<Command> commands) {
    List<LoggedCommand> logged = new ArrayList<>(commands.size());
    for (Command command : commands) {
      logged.add(of(command));
    }
    return logged;
  }

  /** Returns the commands alone, in order. */
  public static List<Command> commands(List<LoggedCommand> logged) {
    List<Command> commands = new ArrayList<>(logged.size());
    for (LoggedCommand next : logged) {
      commands.add(next.command());
    }
    return commands;
  }
}
