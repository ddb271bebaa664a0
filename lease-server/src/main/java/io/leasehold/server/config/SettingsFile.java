package io.leasehold.server.config;

import io.leasehold.server.config.Settings.Setting;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.schema.JsonSchema;
import org.snakeyaml.engine.v2.schema.Schema;

/** Reads the YAML file of a member, or that of etcd, whose TLS settings are in sections. */
final class SettingsFile {
  private static final long BYTES_MAX = 1 << 20;

  /** The flags that the keys of etcd's sections stand for. */
  private static final Map<String, Map<String, String>> SECTIONS =
      Map.of(
          "client-transport-security",
          security("", "client-"),
          "peer-transport-security",
          security("peer-", "peer-"),
          "socket-options",
          Map.of("reuse-port", "socket-reuse-port", "reuse-address", "socket-reuse-address"));

  /** Keys of etcd's file that no flag has, with a flag that is treated in the same way. */
  private static final Map<String, String> KEYS_WITHOUT_FLAG =
      Map.of("discovery-config", "discovery-endpoints", "grpc-additional-server-options", "config");

  /**
   * The settings of a file by their main names.
   *
   * @param otherReading the options of {@link AmbiguousValue} as YAML's JSON schema reads them
   */
  record Content(Map<String, Setting> settings, Map<String, Setting> otherReading) {}

  private final Setting file;
  private final SettingsReport report;
  private final Map<String, Setting> found = new LinkedHashMap<>();
  private final Map<String, Setting> otherReading = new LinkedHashMap<>();

  /** Follows a syntax error, whose cause may be invisible. */
  private String hint = "";

  private SettingsFile(Setting file, SettingsReport report) {
    this.file = file;
    this.report = report;
  }

  private static Map<String, String> security(String prefix, String side) {
    return Map.of(
        "cert-file", prefix + "cert-file",
        "key-file", prefix + "key-file",
        "client-cert-file", prefix + "client-cert-file",
        "client-key-file", prefix + "client-key-file",
        "client-cert-auth", prefix + "client-cert-auth",
        "trusted-ca-file", prefix + "trusted-ca-file",
        "auto-tls", prefix + "auto-tls",
        "allowed-cn", side + "cert-allowed-cn",
        "allowed-hostname", side + "cert-allowed-hostname",
        "skip-client-san-verification", "peer-skip-client-san-verification");
  }

  /**
   * Returns the settings; none if no file is named.
   *
   * @param isOnlySource whether the member has no settings besides the file
   */
  static Content read(@Nullable Setting file, boolean isOnlySource, SettingsReport report) {
    if (file == null || file.value().isEmpty()) {
      return new Content(Map.of(), Map.of());
    }
    SettingsFile reader = new SettingsFile(file, report);
    try {
      reader.read(isOnlySource);
    } catch (MarkedYamlEngineException e) {
      String where =
          e.getProblemMark()
              .map(at -> " at line " + (at.getLine() + 1) + ", column " + (at.getColumn() + 1))
              .orElse("");
      reader.error("not valid YAML" + where + ": " + e.getProblem() + reader.hint);
    } catch (YamlEngineException e) {
      reader.error("not valid YAML: " + e.getMessage());
    } catch (StackOverflowError e) {
      // The parser is recursive, and has no limit of its own.
      reader.error("not a configuration file: it is nested too deeply");
    } catch (NoSuchFileException e) {
      reader.error("no such file; check the path");
    } catch (AccessDeniedException e) {
      reader.error("permission denied; change the file's owner or mode");
    } catch (CharacterCodingException e) {
      reader.error("not in UTF-8, or in UTF-16 with a byte order mark; save the file as UTF-8");
    } catch (IOException | InvalidPathException e) {
      reader.error("cannot be read (" + e.getMessage() + "); check the path");
    }
    return new Content(reader.found, reader.otherReading);
  }

  private void read(boolean isOnlySource) throws IOException {
    Path path = Path.of(file.value());
    if (Files.size(path) > BYTES_MAX) {
      error("not a configuration file: it is larger than " + BYTES_MAX + " bytes");
      return;
    }
    String text = decode(Files.readAllBytes(path));
    if (text.indexOf('\u00a0') >= 0) {
      hint = "; the file contains non-breaking spaces, as text copied from a web page may";
    }
    Object root = load(text, new TextSchema());
    if (root instanceof Map<?, ?> entries) {
      entries.forEach((key, value) -> entry(String.valueOf(key), value));
      readAmbiguousValues(text);
    } else if (root != null) {
      error("not a configuration file; use one KEY: VALUE per line");
    } else if (text.isBlank() || isOnlySource) {
      report.doubt(named() + ": the file is empty; check the path, or add the settings");
    }
  }

  private static @Nullable Object load(String text, Schema schema) {
    return new Load(LoadSettings.builder().setSchema(schema).setAllowDuplicateKeys(false).build())
        .loadFromString(text);
  }

  private void readAmbiguousValues(String text) {
    if (load(text, new JsonSchema()) instanceof Map<?, ?> entries) {
      for (Option option : AmbiguousValue.OPTIONS) {
        String value = text(entries.get(option.flag()));
        if (value != null && !value.isBlank()) {
          otherReading.put(option.flag(), setting(option.flag(), value));
        }
      }
    }
  }

  private Setting setting(String key, String value) {
    return new Setting(value, key + " in " + file.value());
  }

  private static String decode(byte[] bytes) throws IOException {
    StringWriter decoded = new StringWriter();
    try (Reader reader = new YamlUnicodeReader(new ByteArrayInputStream(bytes))) {
      reader.transferTo(decoded);
    }
    String text = decoded.toString();
    // UTF-16 without a byte order mark can pass for UTF-8 with zeros.
    if (text.indexOf('\0') >= 0) {
      throw new CharacterCodingException();
    }
    return text;
  }

  private void entry(String key, @Nullable Object value) {
    Map<String, String> section = SECTIONS.get(key);
    String substitute = KEYS_WITHOUT_FLAG.get(key);
    String flag = SettingNames.resolve(key);
    if (section != null) {
      section(key, section, value);
    } else if (substitute != null) {
      boolean isEmpty = value == null || value.equals(Map.of()) || value.equals(List.of());
      // Not the value itself, which may contain a password.
      put(substitute, key, isEmpty ? null : "{...}");
    } else if (flag == null || flag.equals(Option.CONFIG_FILE.flag())) {
      error("unknown key " + key + "; " + advice(key));
    } else {
      put(flag, key, value);
    }
  }

  private static String advice(String key) {
    if (key.equals(Option.CONFIG_FILE.flag())) {
      return "a file cannot include another";
    }
    return SECTIONS.keySet().stream()
        .filter(section -> SettingNames.editDistance(key, section) <= 2)
        .findFirst()
        .map(section -> "did you mean " + section + "?")
        .orElseGet(() -> SettingNames.suggestion(key, ""));
  }

  private void section(String name, Map<String, String> flags, @Nullable Object content) {
    if (!(content instanceof Map<?, ?> entries)) {
      if (content != null) {
        error(name + " is a section; indent its keys on the lines below it");
      }
      return;
    }
    entries.forEach(
        (key, value) -> {
          // The samples of etcd 3.3, from which many files descend, have peer-client-cert-auth in a
          // section, and ca-file without a value.
          String written = String.valueOf(key);
          String flag = flags.containsValue(written) ? written : flags.get(written);
          if (flag != null) {
            put(flag, name + "." + key, value);
          } else if (value != null || !written.equals("ca-file")) {
            String known = flags.keySet().stream().sorted().collect(Collectors.joining(", "));
            error("unknown key " + name + "." + key + "; valid keys are " + known);
          }
        });
  }

  private void put(String flag, String key, @Nullable Object value) {
    String text = value instanceof Map<?, ?> && EtcdFlag.of(flag) != null ? "{...}" : text(value);
    if (text == null) {
      error("key " + key + " has nested values; use one value, or a list");
      return;
    }
    Setting setting = setting(key, text);
    // etcd's sample file lists many keys without a value.
    if (setting.value().isEmpty() && !flag.equals(Option.LISTEN_METRICS_URLS.flag())) {
      return;
    }
    Setting other = found.put(flag, setting);
    if (other != null && !other.value().equals(setting.value())) {
      report.error(other.origin() + " conflicts with " + key + "; remove one of them");
    }
  }

  /** Returns a value as it would be written after a flag; null if it is nested. */
  private static @Nullable String text(@Nullable Object value) {
    if (value instanceof List<?> list) {
      return list.stream().anyMatch(one -> one instanceof List<?> || one instanceof Map<?, ?>)
          ? null
          : list.stream().map(SettingsFile::text).collect(Collectors.joining(","));
    }
    if (value instanceof Map<?, ?>) {
      return null;
    }
    return value == null ? "" : String.valueOf(value);
  }

  private void error(String problem) {
    report.error(named() + ": " + problem);
  }

  private String named() {
    return file.origin() + " " + file.value();
  }
}
