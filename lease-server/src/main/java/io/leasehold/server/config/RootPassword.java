package io.leasehold.server.config;

import io.leasehold.server.config.Settings.Setting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Holds the password of the user root, from the variables of Bitnami's image of etcd.
 *
 * @param variable the variable that gave the password
 */
public record RootPassword(String variable, String text) {
  static final String VARIABLE = "ETCD_ROOT_PASSWORD";
  static final String FILE_VARIABLE = VARIABLE + "_FILE";

  /** The longest password that bcrypt takes, in bytes of UTF-8. */
  public static final int BYTES_MAX = 72;

  /**
   * Returns the password; null if none is set. As in Bitnami's image, the file takes precedence.
   */
  static @Nullable RootPassword of(Map<String, String> environment) throws ConfigurationException {
    Setting file = new Setting(environment.getOrDefault(FILE_VARIABLE, ""), FILE_VARIABLE);
    RootPassword password =
        file.value().isEmpty()
            ? new RootPassword(VARIABLE, environment.getOrDefault(VARIABLE, ""))
            : new RootPassword(FILE_VARIABLE, read(file));
    if (password.text.getBytes(StandardCharsets.UTF_8).length > BYTES_MAX) {
      throw new ConfigurationException(
          password.variable + ": the password is too long; use up to " + BYTES_MAX + " bytes");
    }
    // The JVM decodes variables in the locale's encoding, and replaces what it cannot decode.
    if (file.value().isEmpty() && password.text.contains("\uFFFD")) {
      throw new ConfigurationException(
          VARIABLE
              + ": the password has characters that this locale cannot decode; put it into a UTF-8 file, and name that file in "
              + FILE_VARIABLE);
    }
    return password.text.isEmpty() ? null : password;
  }

  private static String read(Setting file) throws ConfigurationException {
    String text;
    try {
      text = Files.readString(Path.of(file.value())).replaceFirst("[\\r\\n]+\\z", "");
    } catch (IOException | InvalidPathException e) {
      throw file.wrong("cannot be read as UTF-8 text", "check the path and the file's mode");
    }
    if (text.isEmpty()) {
      throw file.wrong("the file is empty", "put the password of the user root into it");
    }
    return text;
  }

  /** Names the variable, and not the password. */
  @Override
  public String toString() {
    return variable;
  }
}
