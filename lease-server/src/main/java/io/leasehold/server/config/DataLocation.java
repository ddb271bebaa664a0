package io.leasehold.server.config;

import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.server.config.Settings.Setting;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds a member's data, and any data of etcd where the settings point. Only looks for files.
 *
 * @param directory the member's data directory. Inside etcd's data directory it is a directory of
 *     its own, so that nothing a member or a tool does can touch etcd's files
 * @param etcdDirectory etcd's data directory; null if the settings name none
 */
public record DataLocation(Path directory, @Nullable Path etcdDirectory) {
  /** Exists in a data directory whose member applies {@code ETCD_*} variables. */
  static final String VARIABLES_MARKER = DataDirectory.VARIABLES_MARKER;

  private static final String INSIDE_ETCD = "leasehold-data";
  private static final int FILE_NAME_BYTES_MAX = 255;

  /**
   * One of these files exists in the data directory once the cluster has recorded the member. Until
   * then, first-start settings may be wrong and are fully validated.
   */
  private static final List<String> ON_RECORD_FILES = List.of("started", "recorded");

  /**
   * @param given the setting of the data directory; null for the default
   */
  static DataLocation of(String name, @Nullable Setting given) throws ConfigurationException {
    try {
      if (given == null) {
        String own = name + ".leasehold";
        if (own.length() > FILE_NAME_BYTES_MAX) {
          throw new Setting(name, "--name")
              .wrong("too long for the name of the default data directory", "set --data-dir");
        }
        Path etcd = Path.of(name + ".etcd");
        return new DataLocation(Path.of(own), holdsEtcd(etcd) ? etcd : null);
      }
      if (given.value().isEmpty()) {
        throw given.wrong("is empty", "specify a directory");
      }
      Path named = Path.of(given.value());
      if (named.startsWith("~") && !Files.exists(named)) {
        throw given.wrong("only a shell expands ~", "specify the directory's full path");
      }
      Path etcd = holdsEtcd(named) ? named : null;
      Path inside = named.resolve(INSIDE_ETCD);
      boolean isInside = !hasRun(named) && (etcd != null || Files.isDirectory(inside));
      return new DataLocation(isInside ? inside : named, etcd);
    } catch (InvalidPathException e) {
      throw (given == null ? new Setting(name, "--name") : given)
          .wrong("not a path", "specify a directory");
    }
  }

  private static boolean holdsEtcd(Path directory) {
    Path member = directory.resolve("member");
    // etcd's directory is private, so another user sees only that it cannot be entered.
    return Files.isDirectory(member.resolve("snap"))
        || Files.isDirectory(member.resolve("wal"))
        || (Files.isDirectory(member) && !Files.isExecutable(member));
  }

  private static boolean hasRun(Path directory) {
    return ON_RECORD_FILES.stream().anyMatch(file -> Files.exists(directory.resolve(file)));
  }

  /** Returns whether a cluster has recorded the member of this directory. */
  public boolean hasRun() {
    return hasRun(directory);
  }

  /** Returns whether a member that applies {@code ETCD_*} variables made or used the directory. */
  boolean isMarked() {
    return Files.exists(directory.resolve(VARIABLES_MARKER));
  }
}
