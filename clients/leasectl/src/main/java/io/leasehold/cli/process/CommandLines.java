package io.leasehold.cli.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Builds the command lines through which a user's command gets its exact words and the caller's
 * variables.
 */
public final class CommandLines {
  private static final Pattern SHELL_NAME = Pattern.compile("[A-Za-z_]\\w*");

  /** Java 17 encodes a child's arguments with the former, and later releases with the latter. */
  private static final boolean PASSES_UTF_8 =
      Charset.defaultCharset().equals(UTF_8)
          && "UTF-8".equals(System.getProperty("sun.jnu.encoding"));

  private CommandLines() {}

  /** Returns a line for Java that runs a command with the caller's variables and some more. */
  public static List<String> of(List<String> words, Map<String, String> more) {
    return shell("exec \"$@\"", withEnvironment(words, more));
  }

  /**
   * Returns the words with which a shell runs a command with the caller's variables and some more.
   * They name only the variables that differ, because other users can read a command line.
   */
  public static List<String> withEnvironment(List<String> words, Map<String, String> more) {
    Map<String, String> inherited = Caller.ownEnvironment();
    Map<String, String> wanted = new HashMap<>(Caller.environment());
    wanted.putAll(more);
    List<String> line = new ArrayList<>(List.of("env"));
    for (String name : inherited.keySet()) {
      if (!wanted.containsKey(name)) {
        line.addAll(List.of("-u", name));
      }
    }
    line.add("--");
    wanted.forEach(
        (name, value) -> {
          if (!value.equals(inherited.get(name)) || !SHELL_NAME.matcher(name).matches()) {
            line.add(name + "=" + value);
          }
        });
    if (words.get(0).contains("=")) {
      // env would take the program for a variable.
      line.addAll(List.of("nice", "-n", "0", "--"));
    }
    line.addAll(words);
    return line;
  }

  /**
   * Returns a line for Java that runs a script. Arguments that Java would change travel in octal
   * escapes.
   */
  public static List<String> shell(String script, List<String> arguments) {
    StringBuilder decoding = new StringBuilder();
    StringBuilder decoded = new StringBuilder("set --");
    List<String> line = new ArrayList<>();
    for (String word : arguments) {
      int position = line.size() + 1;
      if (PASSES_UTF_8 ? RawText.isUtf8(word) : word.chars().allMatch(letter -> letter < 0x80)) {
        line.add(word);
        decoded.append(" \"${" + position + "}\"");
      } else {
        line.add(escaped(word));
        // The x protects line ends at the end of the word.
        decoding.append("_word" + position + "=$(printf %bx \"${" + position + "}\")\n");
        decoded.append(" \"${_word" + position + "%x}\"");
      }
    }
    String prologue = decoding.isEmpty() ? "" : decoding + "" + decoded + "\n";
    line.addAll(0, List.of("sh", "-c", prologue + script, "leasectl"));
    return line;
  }

  private static String escaped(String word) {
    StringBuilder text = new StringBuilder();
    for (byte next : RawText.bytes(word).toByteArray()) {
      if (next < 0 || next == '\\') {
        text.append("\\0").append(Integer.toOctalString(Byte.toUnsignedInt(next)));
      } else {
        text.append((char) next);
      }
    }
    return text.toString();
  }
}
