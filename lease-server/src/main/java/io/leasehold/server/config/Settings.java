package io.leasehold.server.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Merges the raw values of all sources. Flags win over {@code LEASEHOLD_*} variables, those over
 * the file, the file over {@code ETCD_*} variables, and those over a container image's defaults.
 *
 * <p>A used data directory without its marker may have run without {@code ETCD_*}, and with an
 * image's defaults over the file. It is refused if that makes a difference, since another name or
 * directory would cut the member off from its cluster.
 */
final class Settings {
  /**
   * A value and its name in operator messages. Excludes surrounding whitespace, line endings and
   * quotes left by env files.
   */
  record Setting(String value, String origin) {
    Setting {
      value = unquoted(value.strip());
    }

    private static String unquoted(String text) {
      int last = text.length() - 1;
      boolean isQuoted =
          last > 0
              && (text.charAt(0) == '"' || text.charAt(0) == '\'')
              && text.charAt(last) == text.charAt(0);
      return isQuoted ? text.substring(1, last).strip() : text;
    }

    /** Returns a line that names this setting, what is wrong with it, and what to do. */
    String complaint(String what, String advice) {
      return origin + (value.isEmpty() ? "" : " " + value) + ": " + what + "; " + advice;
    }

    ConfigurationException wrong(String what, String advice) {
      return new ConfigurationException(complaint(what, advice));
    }
  }

  private final Set<Option> parsedAsDefault = EnumSet.noneOf(Option.class);
  private final List<AmbiguousValue> ambiguous = new ArrayList<>();
  private final Map<String, Setting> settings;

  private Settings(List<Map<String, Setting>> weakestFirst) {
    this.settings = new LinkedHashMap<>();
    weakestFirst.forEach(settings::putAll);
  }

  static Settings of(
      List<String> arguments, Map<String, String> environment, SettingsReport report) {
    Variables variables = new Variables(environment);
    Map<String, Setting> flags = CommandLine.read(arguments, report);
    Map<String, Setting> own = variables.own(report);
    Map<String, Setting> defaults = variables.defaults(report);
    Map<String, Setting> etcd = variables.etcd(report);
    boolean isOnlySource = flags.size() + own.size() + etcd.size() == 1;
    String fileFlag = Option.CONFIG_FILE.flag();
    Setting ownFile = flags.getOrDefault(fileFlag, own.get(fileFlag));
    SettingsFile.Content file = SettingsFile.read(ownFile, isOnlySource, report);
    Settings former = new Settings(List.of(file.settings(), defaults, own, flags));

    SettingsReport ofEtcdFile = new SettingsReport();
    SettingsFile.Content etcdFile =
        SettingsFile.read(ownFile == null ? etcd.get(fileFlag) : null, isOnlySource, ofEtcdFile);
    Map<String, Setting> fallback = new LinkedHashMap<>(defaults);
    String listen = Option.LISTEN_PEER_URLS.flag();
    if (!former.location().hasRun()
        && (etcd.containsKey(listen) || etcdFile.settings().containsKey(listen))) {
      // The image's default of localhost would replace the address at which etcd listened.
      fallback.remove(Option.INITIAL_ADVERTISE_PEER_URLS.flag());
    }
    // At most one of the two files is read.
    SettingsFile.Content read = ownFile == null ? etcdFile : file;
    Settings current = new Settings(List.of(fallback, etcd, read.settings(), own, flags));
    current.noteAmbiguousValues(
        new Settings(List.of(fallback, etcd, read.settings(), read.otherReading(), own, flags)));
    List<String> changes = current.originsThatDifferFrom(former);
    DataLocation formerData = former.location();
    if (!changes.isEmpty()
        && formerData.hasRun()
        && !formerData.isMarked()
        && !current.location().isMarked()) {
      report.error(
          String.join(", ", changes)
              + ": the member's data in "
              + formerData.directory()
              + " may have been used without these settings; remove them, or confirm them by creating the file "
              + formerData.directory().resolve(DataLocation.VARIABLES_MARKER));
      return former;
    }
    if (formerData.hasRun() && !current.location().hasRun()) {
      report.error(
          "etcd's settings select "
              + current.location().directory()
              + ", where the member would start empty, but "
              + formerData.directory()
              + " holds a member's data; correct the name or the data directory, or choose one of the two with --data-dir");
    }
    report.addAll(ofEtcdFile);
    current.reportUseOf(etcd, report);
    return current;
  }

  private void noteAmbiguousValues(Settings otherReading) {
    DataLocation data = otherReading.location();
    for (Option option : AmbiguousValue.OPTIONS) {
      Setting other = otherReading.given(option);
      if (data.hasRun() && !other.value().equals(given(option).value())) {
        ambiguous.add(
            new AmbiguousValue(
                option,
                other.origin(),
                given(option).value(),
                other.value(),
                data.directory(),
                !data.directory().equals(location().directory())));
      }
    }
  }

  List<AmbiguousValue> ambiguousValues() {
    return List.copyOf(ambiguous);
  }

  private List<String> originsThatDifferFrom(Settings other) {
    List<String> origins = new ArrayList<>();
    settings.forEach(
        (flag, setting) -> {
          Setting there = other.settings.get(flag);
          if (there == null || !there.value().equals(setting.value())) {
            origins.add(setting.origin());
          }
        });
    return origins;
  }

  private void reportUseOf(Map<String, Setting> variables, SettingsReport report) {
    List<String> used = new ArrayList<>();
    variables.forEach(
        (flag, variable) -> {
          Setting winner = settings.getOrDefault(flag, variable);
          if (!winner.equals(variable)) {
            String line = variable.origin() + " is overridden by " + winner.origin();
            if (winner.value().equals(variable.value())) {
              report.remark(line + ", which has the same value");
            } else {
              report.warn(line);
            }
          } else if (Option.ofFlag(flag) != null) {
            used.add(variable.origin());
          }
        });
    if (!used.isEmpty()) {
      report.remark("using " + String.join(", ", used) + " from the environment");
    }
  }

  /** Notes what a value means, since a default can be written in several ways. */
  void noteParsed(Option option, boolean isDefault) {
    if (isDefault) {
      parsedAsDefault.add(option);
    }
  }

  /** Reports the settings that differ from their defaults. Call it after they are parsed. */
  void reportChanged(SettingsReport report) {
    for (Option option : Option.values()) {
      Setting setting = given(option);
      if (!setting.value().equals(option.defaultValue()) && !parsedAsDefault.contains(option)) {
        String value = option == Option.INITIAL_CLUSTER_TOKEN ? "(hidden)" : setting.value();
        report.changed(option.flag() + " = " + value + " (from " + setting.origin() + ")");
      }
    }
  }

  /** Returns where these settings put the data; a wrong setting is reported when it is read. */
  private DataLocation location() {
    return new SettingsReport()
        .read(
            () -> DataLocation.of(given(Option.NAME).value(), get(Option.DATA_DIR)),
            new DataLocation(Path.of("unknown.leasehold"), null));
  }

  /** Returns the value of an option; null if no source has one. */
  @Nullable Setting get(Option option) {
    return settings.get(option.flag());
  }

  /** Returns the value of an option, or its default. */
  Setting given(Option option) {
    return given(option, option.defaultValue());
  }

  Setting given(Option option, String defaultValue) {
    return settings.getOrDefault(option.flag(), new Setting(defaultValue, "--" + option.flag()));
  }

  /** Returns the values of a group of etcd's flags. */
  List<Setting> get(EtcdFlag group) {
    return group.names().stream()
        .flatMap(name -> Stream.ofNullable(settings.get(name.flag())))
        .filter(setting -> !setting.value().isEmpty())
        .toList();
  }
}
