package io.leasehold.server.config;

import io.leasehold.server.config.Settings.Setting;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Parses a member's command line. As in etcd, the last value of a repeated flag counts. */
final class CommandLine {
  private CommandLine() {}

  /** Returns the settings by their main names. */
  static Map<String, Setting> read(List<String> arguments, SettingsReport report) {
    Map<String, Setting> found = new LinkedHashMap<>();
    for (int i = 0; i < arguments.size(); i++) {
      String argument = arguments.get(i);
      if (!argument.startsWith("-")) {
        // A container's command for etcd begins with the program's name.
        if (i > 0 || !(argument.equals("etcd") || argument.endsWith("/etcd"))) {
          report.error(argument + ": not an option; options begin with -- (see --help)");
        }
        continue;
      }
      String body = argument.replaceFirst("^--?", "");
      int equals = body.indexOf('=');
      String written = equals < 0 ? body : body.substring(0, equals);
      String flag = SettingNames.resolve(written);
      boolean needsValue = flag != null && !SettingNames.isSwitch(flag);
      String value = null;
      if (equals >= 0) {
        value = body.substring(equals + 1);
      } else if (i + 1 < arguments.size()
          && !arguments.get(i + 1).startsWith(needsValue ? "--" : "-")) {
        value = arguments.get(++i);
      }
      if (flag == null) {
        report.error("--" + written + ": unknown option; " + advice(written));
      } else if (value == null && needsValue) {
        Option option = Option.ofFlag(flag);
        String form = option == null ? "VALUE" : option.valueName();
        report.error("--" + written + ": has no value; use --" + written + " " + form);
      } else {
        Setting setting = new Setting(value == null ? "true" : value, "--" + written);
        Setting earlier = found.put(flag, setting);
        if (earlier != null && !earlier.value().equals(setting.value())) {
          report.warn("--" + flag + " is given more than once; using the last value");
        }
      }
    }
    return found;
  }

  private static String advice(String written) {
    return written.contains(" ")
        ? "the flag and its value were passed as a single argument; use --"
            + written.replaceFirst(" +", "=")
        : SettingNames.suggestion(written, "--");
  }
}
