package io.leasehold.server.config;

import io.leasehold.server.config.Settings.Setting;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Holds the origins and host names that browsers may use on the client port.
 *
 * @param origins allowed origins; {@code *} for all
 * @param hosts allowed host names; {@code *} for all
 * @param isConsoleOpen whether the console is served beyond loopback without authentication
 */
public record BrowserAccess(Set<String> origins, Set<String> hosts, boolean isConsoleOpen) {
  private static final Pattern ORIGIN = Pattern.compile("\\*|[A-Za-z][\\w+.-]*://[^\\s/?#@]+");
  private static final Pattern HOST =
      Pattern.compile("\\*|[\\w.-]+|[0-9A-Fa-f]*:[0-9A-Fa-f:]*:[0-9A-Fa-f.]*");

  public BrowserAccess {
    origins = Set.copyOf(origins);
    hosts = Set.copyOf(hosts);
  }

  /**
   * Reads the settings.
   *
   * @param urls of the client port, whose hosts are allowed without being listed
   */
  static BrowserAccess of(
      Setting cors,
      Setting hostWhitelist,
      Collection<HttpUrl> urls,
      boolean isConsoleOpen,
      SettingsReport report) {
    Set<String> hosts =
        new LinkedHashSet<>(
            list(
                hostWhitelist,
                HOST,
                "is not a host",
                "use a host name without a scheme or port",
                report));
    urls.forEach(url -> hosts.add(url.host()));
    return new BrowserAccess(
        new LinkedHashSet<>(
            list(
                cors, ORIGIN, "is not an origin", "use https://HOST without a path, or *", report)),
        hosts,
        isConsoleOpen);
  }

  private static List<String> list(
      Setting setting, Pattern form, String problem, String advice, SettingsReport report) {
    List<String> entries =
        Arrays.stream(setting.value().split(",", -1))
            .map(String::strip)
            .filter(entry -> !entry.isEmpty())
            .toList();
    for (String entry : entries) {
      if (!form.matcher(entry).matches()) {
        report.error(setting.wrong(entry + " " + problem, advice));
      }
    }
    return entries;
  }
}
