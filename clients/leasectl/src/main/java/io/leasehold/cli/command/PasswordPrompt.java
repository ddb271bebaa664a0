package io.leasehold.cli.command;

import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Reads passwords from the terminal without echo, or else from standard input. One thread. */
final class PasswordPrompt {
  private PasswordPrompt() {}

  /** Returns the password to log in with. */
  static String forLogin(Terminal terminal) {
    return ask(terminal, "Password: ");
  }

  /** Returns a new password, which has to be typed twice. */
  static String forNew(Terminal terminal, String user) {
    String password = ask(terminal, "Password of " + user + ": ");
    if (password.isEmpty()) {
      throw CommandException.badArguments("empty password");
    }
    String again = ask(terminal, "Type password of " + user + " again for confirmation: ");
    if (!password.equals(again)) {
      throw CommandException.badArguments("given passwords are different.");
    }
    return password;
  }

  @SuppressWarnings("SystemConsoleNull") // null on older JDKs without a terminal
  private static String ask(Terminal terminal, String prompt) {
    Console console = System.console();
    if (console != null && terminal.in().equals(System.in)) {
      char[] typed = console.readPassword("%s", prompt);
      return typed == null ? "" : new String(typed);
    }
    terminal.err().print(prompt);
    terminal.err().flush();
    return line(terminal);
  }

  /** Returns the next line of standard input. */
  static String line(Terminal terminal) {
    InputStream in = terminal.in();
    java.io.ByteArrayOutputStream line = new java.io.ByteArrayOutputStream();
    try {
      for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
        line.write(next);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return line.toString(StandardCharsets.UTF_8).stripTrailing();
  }
}
