package io.leasehold.launch;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits the script's arguments into the command, {@code --data-dir} and the rest.
 *
 * @param data absolute, with symbolic links unresolved: members are recognised by this text
 * @param hint the option --data-dir as the user typed it; empty without one
 */
record CommandLine(String command, List<String> arguments, Path data, String script, String hint) {
  /** Signals a command line that is not valid. */
  static final class UsageException extends RuntimeException {
    private static final long serialVersionUID = 1;

    UsageException(String message) {
      super(message);
    }
  }

  static CommandLine parse(Script script, List<String> words) {
    List<String> arguments = new ArrayList<>();
    String data = script.get("data");
    String hint = "";
    for (int i = 1; i < words.size(); i++) {
      String word = words.get(i);
      if (arguments.contains("--") || !word.matches("--data-dir(=.*)?")) {
        arguments.add(word);
        continue;
      }
      boolean isJoined = word.contains("=");
      data = isJoined ? word.split("=", 2)[1] : ++i < words.size() ? words.get(i) : "";
      hint = isJoined ? " " + word : " --data-dir " + data;
      if (data.isEmpty()) {
        throw new UsageException("--data-dir: has no value.");
      }
    }
    Path path = Path.of(script.get("cwd")).resolve(data).normalize();
    if (path.toString().contains(":")) {
      throw new LaunchException(
          "--data-dir "
              + path
              + ": a colon in the path is not supported; choose another directory.");
    }
    return new CommandLine(words.get(0), arguments, path, script.name(), hint);
  }

  /** Returns the first argument, which names a member. */
  String member() {
    if (arguments.isEmpty()) {
      throw new UsageException(command + ": which member?");
    }
    return arguments.get(0);
  }

  /** Rejects the arguments after the first {@code skipped}, except the allowed options. */
  void requireOptions(int skipped, String... allowed) {
    for (String option : arguments.subList(skipped, arguments.size())) {
      if (!List.of(allowed).contains(option)) {
        throw unknown(option);
      }
    }
  }

  UsageException unknown(String option) {
    return new UsageException(command + ": unknown option " + option + ".");
  }

  /** Returns another command for the same cluster, as the user has to type it. */
  String suggest(String words) {
    return script + " " + words + hint;
  }
}
