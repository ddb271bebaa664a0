package io.leasehold.server.process;

import io.leasehold.backup.EtcdDatabase;
import io.leasehold.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** Keeps a member from starting empty on etcd's data, and composes the command that migrates it. */
final class EtcdMigration {
  private static final Pattern PLAIN_WORD = Pattern.compile("[\\w@%+=:,./-]+");

  private EtcdMigration() {}

  /** Returns why the member must not start, ending with the command; null if it may start. */
  static @Nullable String objection(ServerConfig config) {
    Path etcd = config.data().etcdDirectory();
    // A replacement gets its data from the other members.
    if (etcd == null || config.data().hasRun() || config.cluster().isReplacement()) {
      return null;
    }
    Path database = absolute(etcd).resolve("member").resolve("snap").resolve("db");
    Map<String, String> members = members(config, database);
    return absolute(etcd)
        + ": holds etcd's data, which has not been migrated; refusing to start empty. "
        + warning(members, configured(config))
        + (members.size() > 1
            ? "Stop the clients, then all etcd members. On each member, run"
            : "Stop etcd, then run")
        + " this command as the user that runs Leasehold (it does not modify etcd's files): "
        + command(config, database, members);
  }

  private static String warning(Map<String, String> recorded, Map<String, String> configured) {
    if (recorded.equals(configured)) {
      return "";
    }
    return "Warning: the command below has the members in etcd's database, but the settings list "
        + list(configured)
        + ". The database of an etcd 3.4 that was restored also lists former members, with which the cluster may never elect a leader."
        + " Run \"etcdctl member list\" while etcd is running, and put exactly those members into the command's --initial-cluster. ";
  }

  private static String list(Map<String, String> members) {
    return members.entrySet().stream()
        .map(member -> member.getKey() + "=" + member.getValue())
        .collect(Collectors.joining(","));
  }

  private static Map<String, String> configured(ServerConfig config) {
    SortedMap<String, String> members = new TreeMap<>();
    config.cluster().initialMembers().forEach((name, url) -> members.put(name, url.toString()));
    return members;
  }

  private static String command(ServerConfig config, Path database, Map<String, String> members) {
    List<String> words =
        new ArrayList<>(List.of("leasectl", "snapshot", "restore", database.toString()));
    words.add("--skip-hash-check");
    Path log = config.etcdWalDirectory();
    if (log != null) {
      words.addAll(List.of("--etcd-wal-dir", absolute(log).toString()));
    }
    words.addAll(List.of("--data-dir", absolute(config.dataDirectory()).toString()));
    words.addAll(List.of("--name", config.name()));
    words.add("--initial-cluster");
    words.add(list(members));
    words.addAll(List.of("--initial-cluster-token", config.cluster().token()));
    return words.stream().map(EtcdMigration::quoted).collect(Collectors.joining(" "));
  }

  /**
   * Returns the peer URL of each member. etcd's own record counts unless it ran alone: the settings
   * of a cluster that grew differ from member to member, and the first lists only itself.
   */
  private static Map<String, String> members(ServerConfig config, Path database) {
    SortedMap<String, String> recorded = new TreeMap<>();
    try {
      for (String json : EtcdDatabase.members(database)) {
        if (new Load(LoadSettings.builder().build()).loadFromString(json)
                instanceof Map<?, ?> member
            && member.get("name") instanceof String name
            && member.get("peerURLs") instanceof List<?> urls
            && !name.isEmpty()
            && !urls.isEmpty()) {
          recorded.put(name, String.valueOf(urls.get(0)));
        }
      }
    } catch (IOException | YamlEngineException e) {
      // The command reports what is wrong with the file.
      recorded.clear();
    }
    boolean isAlone = recorded.size() < 2 && config.cluster().initialMembers().size() < 2;
    return isAlone || !recorded.containsKey(config.name()) ? configured(config) : recorded;
  }

  private static Path absolute(Path path) {
    return path.toAbsolutePath().normalize();
  }

  private static String quoted(String word) {
    return PLAIN_WORD.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
