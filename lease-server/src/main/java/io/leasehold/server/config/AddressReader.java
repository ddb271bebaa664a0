package io.leasehold.server.config;

import io.leasehold.server.config.Settings.Setting;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses the URLs of a member and the list of its cluster, and checks that they agree. */
final class AddressReader {
  static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,511}");
  static final String NAME_ADVICE = "use up to 512 letters, digits, dots, dashes and underscores";

  /**
   * The URLs of a member.
   *
   * @param members the peer URLs of all members by name, this one among them
   * @param isPeerPortTemporary whether the peer port was selected in place of port 0
   * @param isComplete false if a wrong URL was replaced by a substitute
   */
  record Addresses(
      List<HttpUrl> listenClient,
      List<HttpUrl> advertisedClient,
      List<HttpUrl> listenMetrics,
      HttpUrl listenPeer,
      HttpUrl advertisedPeer,
      SortedMap<String, HttpUrl> members,
      boolean isPeerPortTemporary,
      boolean isComplete) {}

  private final Settings settings;
  private final SettingsReport report;
  private final String name;
  private boolean isComplete = true;

  AddressReader(Settings settings, SettingsReport report, String name) {
    this.settings = settings;
    this.report = report;
    this.name = name;
  }

  /**
   * @param hasRun whether this member already exists. If so, it may have moved, and its advertised
   *     address overrides the list. The list need not name it, since it knows the membership
   */
  Addresses read(boolean hasRun) {
    List<HttpUrl> listenPeers =
        atLeastOne(Option.LISTEN_PEER_URLS, defaults(Option.LISTEN_PEER_URLS));
    List<HttpUrl> advertisedPeers =
        atLeastOne(
            Option.INITIAL_ADVERTISE_PEER_URLS,
            List.of(AdvertisedHost.connectable(listenPeer(listenPeers, listenPeers.get(0)))));
    HttpUrl advertisedPeer = advertisedPeers.get(0);
    HttpUrl listenPeer = listenPeer(listenPeers, advertisedPeer);
    checkPeerPort(listenPeers, listenPeer, advertisedPeers);
    SortedMap<String, HttpUrl> members = members(advertisedPeers, hasRun);
    if (isComplete && settings.get(Option.LISTEN_PEER_URLS) == null) {
      checkDefaultPeerPort(listenPeer, members, hasRun);
    }
    boolean isTemporary =
        isComplete && listenPeer.port() == 0 && members.size() == 1 && !isJoining();
    if (isTemporary) {
      refuseFixedPort(advertisedPeer, members.getOrDefault(name, advertisedPeer));
      // A member also connects to its own peer URL, so that URL needs the real port.
      int port = freePort(listenPeer);
      listenPeer = listenPeer.withPort(port);
      advertisedPeer = advertisedPeer.withPort(port);
      members.replaceAll((member, url) -> url.withPort(port));
    } else if (isComplete) {
      refusePortZero(listenPeer, members);
    }

    List<HttpUrl> listenClient =
        atLeastOne(Option.LISTEN_CLIENT_URLS, defaults(Option.LISTEN_CLIENT_URLS));
    List<HttpUrl> advertisedClient = atLeastOne(Option.ADVERTISE_CLIENT_URLS, listenClient);
    List<HttpUrl> served =
        Stream.concat(listenClient.stream(), urls(Option.LISTEN_CLIENT_HTTP_URLS).stream())
            .distinct()
            .toList();
    List<HttpUrl> listenMetrics = listenMetrics(served, listenPeer);
    if (isComplete) {
      requirePortsApart(served, listenPeer, listenMetrics);
    }
    return new Addresses(
        served,
        advertisedClient,
        listenMetrics,
        listenPeer,
        advertisedPeer,
        members,
        isTemporary,
        isComplete);
  }

  private List<HttpUrl> defaults(Option option) {
    return report.read(() -> HttpUrl.listOf(new Setting(option.defaultValue(), "")), List.of());
  }

  private List<HttpUrl> urls(Option option) {
    try {
      return HttpUrl.listOf(settings.given(option)).stream().distinct().toList();
    } catch (ConfigurationException e) {
      error(e);
      return List.of();
    }
  }

  private List<HttpUrl> atLeastOne(Option option, List<HttpUrl> otherwise) {
    Setting setting = settings.get(option);
    if (setting == null) {
      return otherwise;
    }
    if (setting.value().replace(",", "").isBlank()) {
      error(setting.wrong("contains no URL", "use http://HOST:PORT"));
    }
    List<HttpUrl> urls = urls(option);
    return urls.isEmpty() ? otherwise : urls;
  }

  /** Of several URLs, which etcd allows, selects the one that other members connect to. */
  private static HttpUrl listenPeer(List<HttpUrl> urls, HttpUrl advertised) {
    return Stream.of(
            urls.stream().filter(url -> url.equals(advertised) && !url.isLoopback()),
            urls.stream().filter(url -> url.port() == advertised.port() && !url.isLoopback()),
            urls.stream().filter(url -> url.equals(advertised)),
            urls.stream())
        .flatMap(candidates -> candidates)
        .findFirst()
        .orElseThrow();
  }

  private void checkPeerPort(List<HttpUrl> listened, HttpUrl listen, List<HttpUrl> advertised) {
    Setting listenSetting = settings.given(Option.LISTEN_PEER_URLS);
    Setting advertiseSetting = settings.given(Option.INITIAL_ADVERTISE_PEER_URLS);
    if (listened.size() > 1) {
      report.warn(listenSetting.complaint("only one peer URL is supported", "using " + listen));
    }
    if (advertised.size() > 1) {
      report.warn(
          advertiseSetting.complaint(
              "only one peer URL is supported", "using " + advertised.get(0)));
    }
    if (advertised.get(0).isWildcard()) {
      error(notConnectable(advertiseSetting, advertised.get(0)));
    }
  }

  /**
   * Refuses a new member that other machines cannot reach. A member that has run, or that replaces
   * itself unattended, may be reached through a local proxy, so it gets only a warning.
   */
  private void checkDefaultPeerPort(HttpUrl listen, Map<String, HttpUrl> members, boolean hasRun) {
    HttpUrl own = members.getOrDefault(name, listen);
    if (own.isLoopback() && own.port() == listen.port()) {
      return;
    }
    String line =
        "other members connect to "
            + own
            + ", but this member listens for them on "
            + listen
            + " only; set --listen-peer-urls";
    boolean isNew = !hasRun && !new Values(settings, report).isSet(Option.AUTO_REPLACE_MEMBER);
    if (isNew && !own.isLoopback() && (members.size() > 1 || isJoining())) {
      report.error(line);
    } else {
      report.warn(line);
    }
  }

  /** etcd has no metrics port by default, so its settings may use that port for something else. */
  private List<HttpUrl> listenMetrics(List<HttpUrl> listenClient, HttpUrl listenPeer) {
    List<HttpUrl> urls = urls(Option.LISTEN_METRICS_URLS);
    boolean isTaken =
        settings.get(Option.LISTEN_METRICS_URLS) == null
            && Stream.concat(listenClient.stream(), Stream.of(listenPeer))
                .anyMatch(url -> url.port() == urls.get(0).port());
    return isTaken ? List.of() : urls;
  }

  private void requirePortsApart(List<HttpUrl> client, HttpUrl peer, List<HttpUrl> metrics) {
    Map<Option, List<HttpUrl>> ports = new TreeMap<>();
    ports.put(Option.LISTEN_CLIENT_URLS, client);
    ports.put(Option.LISTEN_PEER_URLS, List.of(peer));
    ports.put(Option.LISTEN_METRICS_URLS, metrics);
    List<HttpUrl> taken = new ArrayList<>();
    ports.forEach(
        (option, urls) -> {
          for (HttpUrl url : urls) {
            taken.stream()
                .filter(other -> overlap(url, other))
                .findFirst()
                .ifPresent(
                    other ->
                        report.error(
                            settings
                                .given(option)
                                .wrong(
                                    "the member also listens on " + other,
                                    "give each URL a port of its own")));
            taken.add(url);
          }
        });
  }

  private static boolean overlap(HttpUrl one, HttpUrl other) {
    return one.port() != 0
        && one.port() == other.port()
        && one.host().contains(":") == other.host().contains(":")
        && (one.host().equals(other.host()) || one.isWildcard() || other.isWildcard());
  }

  private SortedMap<String, HttpUrl> members(List<HttpUrl> advertisedPeers, boolean hasRun) {
    HttpUrl advertisedPeer = advertisedPeers.get(0);
    SortedMap<String, HttpUrl> alone = new TreeMap<>(Map.of(name, advertisedPeer));
    Setting setting = settings.get(Option.INITIAL_CLUSTER);
    try {
      if (setting == null) {
        return alone;
      }
      SortedMap<String, HttpUrl> members = list(setting, advertisedPeers.size() > 1, isJoining());
      if (!isComplete) {
        return alone;
      }
      boolean isAdvertised = settings.get(Option.INITIAL_ADVERTISE_PEER_URLS) != null;
      if (hasRun && (isAdvertised || !members.containsKey(name))) {
        members.values().removeIf(url -> url.address().equals(advertisedPeer.address()));
        members.put(name, advertisedPeer);
      }
      checkCluster(setting, members, advertisedPeer);
      return members;
    } catch (ConfigurationException e) {
      error(e);
      return alone;
    }
  }

  /**
   * @param allowsSeveralUrls whether a name may be repeated, as etcd's members with several peer
   *     URLs are; its first URL counts
   */
  private static SortedMap<String, HttpUrl> list(
      Setting setting, boolean allowsSeveralUrls, boolean isJoining) throws ConfigurationException {
    SortedMap<String, HttpUrl> members = new TreeMap<>();
    for (String part : setting.value().split(",", -1)) {
      int equals = part.indexOf('=');
      if (part.strip().startsWith("=") && isJoining) {
        continue; // "member add" lists a member that has not started yet without a name
      }
      if (part.isBlank()) {
        continue;
      }
      if (equals <= 0) {
        throw setting.wrong(
            part.strip() + " is not NAME=URL", "use NAME=http://HOST:PORT for each member");
      }
      String member = part.substring(0, equals).strip();
      if (!NAME.matcher(member).matches()) {
        throw setting.wrong(member + " is not a valid name", NAME_ADVICE);
      }
      HttpUrl url = HttpUrl.of(part.substring(equals + 1).strip(), setting);
      if (url.isWildcard()) {
        throw notConnectable(setting, url);
      }
      if (members.putIfAbsent(member, url) != null && !allowsSeveralUrls) {
        throw setting.wrong("two members are named " + member, "give each its own name");
      }
    }
    return members;
  }

  private void checkCluster(Setting setting, Map<String, HttpUrl> members, HttpUrl advertisedPeer)
      throws ConfigurationException {
    HttpUrl own = members.get(name);
    if (own == null) {
      throw setting.wrong(
          "does not name this member, " + name,
          "add " + name + "=" + advertisedPeer + ", or correct --name");
    }
    Set<String> addresses = new HashSet<>();
    for (HttpUrl url : members.values()) {
      if (!addresses.add(url.address())) {
        throw setting.wrong("two members have " + url, "give each its own URL");
      }
    }
    Setting advertised = settings.get(Option.INITIAL_ADVERTISE_PEER_URLS);
    if (advertised != null && !own.equals(advertisedPeer)) {
      throw setting.wrong(
          name + " is at " + own + " here and at " + advertisedPeer + " in " + advertised.origin(),
          "they must match");
    }
  }

  private boolean isJoining() {
    return settings.given(Option.INITIAL_CLUSTER_STATE).value().equalsIgnoreCase("existing");
  }

  private int freePort(HttpUrl listen) {
    try {
      return FreePort.reserve(listen.host());
    } catch (IOException e) {
      error(
          settings
              .given(Option.LISTEN_PEER_URLS)
              .wrong("cannot listen: " + e.getMessage(), "specify an address of this machine"));
      return 0;
    }
  }

  /** The port that is selected for port 0 replaces the advertised one, so none may be specified. */
  private void refuseFixedPort(HttpUrl advertised, HttpUrl listed) {
    Setting source =
        settings.get(
            advertised.port() != 0 ? Option.INITIAL_ADVERTISE_PEER_URLS : Option.INITIAL_CLUSTER);
    if (listed.port() != 0
        && source != null
        && !source.origin().startsWith(Variables.DEFAULT_PREFIX)) {
      error(
          source.wrong(
              "has a fixed port, but the member listens on port 0",
              "specify the same port in --listen-peer-urls"));
    }
  }

  private void refusePortZero(HttpUrl listen, Map<String, HttpUrl> members) {
    String advice = "specify the port that other members connect to";
    if (listen.port() == 0) {
      error(settings.given(Option.LISTEN_PEER_URLS).wrong("has port 0", advice));
      return;
    }
    Setting source =
        Objects.requireNonNullElse(
            settings.get(Option.INITIAL_CLUSTER),
            settings.given(Option.INITIAL_ADVERTISE_PEER_URLS));
    members.values().stream()
        .filter(url -> url.port() == 0)
        .findFirst()
        .ifPresent(url -> error(source.wrong(url + " has port 0", advice)));
  }

  private static ConfigurationException notConnectable(Setting setting, HttpUrl url) {
    return setting.wrong(
        "other members cannot connect to " + url, "specify the host that they should use");
  }

  private void error(ConfigurationException wrong) {
    isComplete = false;
    report.error(wrong);
  }
}
