package io.leasehold.server.config;

import io.leasehold.server.config.Settings.Setting;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads settings from environment variables. Each method returns them by their main names. */
final class Variables {
  static final String ETCD_PREFIX = "ETCD_";

  /** Prefix of the defaults that a container image sets. */
  static final String DEFAULT_PREFIX = Option.ENVIRONMENT_PREFIX + "DEFAULT_";

  /** Other programs use the prefix ETCD_ too, so only a close match is taken for a typo. */
  private static final int TYPO_DISTANCE_MAX = 2;

  private final SortedMap<String, String> environment;

  Variables(Map<String, String> environment) {
    this.environment = new TreeMap<>(environment);
  }

  /** Reads {@code LEASEHOLD_*}, where an unknown name is an error. */
  Map<String, Setting> own(SettingsReport report) {
    return own(Option.ENVIRONMENT_PREFIX, report);
  }

  /** Reads {@code LEASEHOLD_DEFAULT_*}, where an unknown name is an error. */
  Map<String, Setting> defaults(SettingsReport report) {
    return own(DEFAULT_PREFIX, report);
  }

  private Map<String, Setting> own(String prefix, SettingsReport report) {
    Map<String, Setting> found = new LinkedHashMap<>();
    environment.forEach(
        (name, value) -> {
          if (!name.startsWith(prefix)
              || name.startsWith(DEFAULT_PREFIX) != prefix.equals(DEFAULT_PREFIX)
              || ForeignVariables.contains(name, value)) {
            return;
          }
          String written = SettingNames.flagOf(name.substring(prefix.length()));
          String flag = SettingNames.resolve(written);
          if (flag != null) {
            found.put(flag, new Setting(value, name));
            return;
          }
          String nearest = SettingNames.nearest(written);
          report.error(
              name
                  + " in the environment: unknown option; "
                  + (nearest == null
                      ? "unset it, or see --help"
                      : "did you mean " + SettingNames.variableOf(prefix, nearest) + "?"));
        });
    return found;
  }

  /** Reads {@code ETCD_*}. As in etcd, an empty value is unset, and an unknown name a warning. */
  Map<String, Setting> etcd(SettingsReport report) {
    Map<String, Setting> found = new LinkedHashMap<>();
    List<String> unknown = new ArrayList<>();
    environment.forEach(
        (name, value) -> {
          Setting setting = new Setting(value, name);
          if (!name.startsWith(ETCD_PREFIX)
              || setting.value().isEmpty()
              || ForeignVariables.contains(name, value)) {
            return;
          }
          String written = SettingNames.flagOf(name.substring(ETCD_PREFIX.length()));
          String flag = SettingNames.resolve(written);
          if (flag != null && isOfEtcd(flag)) {
            found.put(flag, setting);
          } else if (!name.equals(RootPassword.VARIABLE)
              && !name.equals(RootPassword.FILE_VARIABLE)) {
            unknown.add(name + hint(written));
          }
        });
    if (!unknown.isEmpty()) {
      report.warn("ignoring unrecognized ETCD_* variables: " + String.join(", ", unknown));
    }
    return found;
  }

  private static boolean isOfEtcd(String flag) {
    Option option = Option.ofFlag(flag);
    return option == null || option.isOfEtcd();
  }

  private static String hint(String written) {
    String nearest =
        SettingNames.nearest(written, Math.min(TYPO_DISTANCE_MAX, written.length() / 4));
    if (nearest == null) {
      return "";
    }
    String prefix = isOfEtcd(nearest) ? ETCD_PREFIX : Option.ENVIRONMENT_PREFIX;
    return " (did you mean " + SettingNames.variableOf(prefix, nearest) + "?)";
  }
}
