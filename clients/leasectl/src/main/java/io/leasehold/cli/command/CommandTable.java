package io.leasehold.cli.command;

import io.leasehold.cli.flag.Flag;
import java.util.ArrayList;
import java.util.List;

/** Lists all commands and the global flags. */
public final class CommandTable {
  /** Command aliases, as in etcdctl. */
  private static final String COMPACT = "compact";

  private static final List<Flag> GLOBAL =
      List.of(
          Flag.text(
              "endpoints",
              System.getProperty("leasehold.cli.endpoints", "127.0.0.1:2379"),
              "members to connect to, separated by commas"),
          Flag.text("write-out", "simple", "output format: simple, table or json").letter('w'),
          Flag.duration("dial-timeout", "2s", "timeout for connecting to a member"),
          Flag.duration("command-timeout", "5s", "timeout for a request"),
          Flag.toggle("hex", "print keys and values as hexadecimal strings"),
          Flag.text("cacert", "", "file with trusted certificate authorities; enables TLS"),
          Flag.text("cert", "", "file with the client certificate; enables TLS"),
          Flag.text("key", "", "file with the client's private key; enables TLS"),
          Flag.toggle(
              "insecure-skip-tls-verify", "accept any server certificate; for testing only"),
          new Flag(
              "insecure-transport",
              ' ',
              Flag.Kind.SWITCH,
              "true",
              "connect without TLS; false enables TLS with the JDK's trusted CAs"),
          Flag.text(
              "user",
              "",
              "name or name:password to log in with; prompts for the password if none is given"),
          Flag.text("password", "", "password, if not included in --user"),
          Flag.text(
              "password-file", "", "file with the password, which is read again for each login"),
          Flag.toggle("help", "print help").letter('h'));

  private CommandTable() {}

  /** Returns the flags that every command knows. */
  public static List<Flag> globalFlags() {
    return GLOBAL;
  }

  /** Returns all commands, by name. */
  public static List<CliCommand> all() {
    List<CliCommand> all = new ArrayList<>();
    all.addAll(LeaseCommands.all());
    all.addAll(KeyCommands.all());
    all.addAll(MemberCommands.all());
    all.addAll(MembershipCommands.all());
    all.addAll(AuthCommands.all());
    all.addAll(UserCommands.all());
    all.addAll(RoleCommands.all());
    all.addAll(CertCommands.all());
    all.addAll(InsightCommands.all());
    all.addAll(SnapshotCommands.all());
    all.add(RecoverCommand.command());
    all.add(TxnCommand.command());
    all.add(WatchCommand.command());
    all.add(LockCommand.command());
    all.add(ElectCommand.command());
    all.add(HandOverCommand.command());
    all.add(RegisterCommand.command());
    all.add(TopCommand.command());
    all.add(CompletionCommand.command());
    all.add(VersionCommand.command());
    // Comparator.comparing would generate a class at each start.
    all.sort((one, other) -> one.name().compareTo(other.name()));
    return all;
  }

  /** Returns the name that a word stands for. */
  public static String resolved(String word) {
    return word.equals(COMPACT) ? "compaction" : word;
  }
}
