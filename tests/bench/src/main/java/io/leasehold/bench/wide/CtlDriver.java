package io.leasehold.bench.wide;

import io.leasehold.harness.Directories;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Runs leasectl or etcdctl against the member. etcd's tools restore Leasehold's backups too. */
final class CtlDriver extends CommandDriver {
  private final String program;
  private final String restorer;
  private final boolean isLeasectl;
  private final String endpoint;
  private final Path backup;
  private final Path restored;
  private Feature feature = Feature.LOCK;
  private int size;

  /**
   * @param restorer the program that has {@code snapshot restore}
   */
  CtlDriver(String program, String restorer, String endpoint, Path folder, Duration limit) {
    super(folder, limit);
    this.program = program;
    this.restorer = restorer;
    this.isLeasectl = program.endsWith("leasectl");
    this.endpoint = endpoint;
    this.backup = folder.resolve("backup.db");
    this.restored = folder.resolve("restored");
  }

  @Override
  public boolean begin(Feature next, int nextSize) {
    size = nextSize;
    if (next == Feature.RESTORE) {
      feature = Feature.BACKUP;
      call();
    }
    feature = next;
    return !arguments().isEmpty();
  }

  @Override
  void call() {
    List<String> command = new ArrayList<>();
    if (feature == Feature.RESTORE) {
      Directories.delete(restored);
      command.add(restorer);
    } else {
      command.addAll(List.of(program, "--endpoints=" + endpoint));
    }
    command.addAll(arguments());
    execute(command, feature == Feature.CONDITIONAL_PUT ? transaction() : "");
  }

  private String transaction() {
    return "mod(\"%s\") > \"0\"\n\nput %s %s\n\n\n".formatted(Seeds.KEY, Seeds.KEY, value());
  }

  private String value() {
    return "v".repeat(size);
  }

  /** Returns no arguments if the program lacks the feature. */
  private List<String> arguments() {
    return switch (feature) {
      case LOCK -> List.of("lock", Seeds.LOCK, "--", "true");
      case LEASE -> List.of("lease", "grant", "1");
      case PUT -> List.of("put", Seeds.KEY, value());
      case CONDITIONAL_PUT -> List.of("txn");
      case GET -> List.of("get", Seeds.KEY);
      case READ_PREFIX -> List.of("get", "--prefix", Seeds.PREFIX);
      case LIST_LEASES -> List.of("lease", "list");
      case BACKUP -> List.of("snapshot", "save", backup.toString());
      case RESTORE -> List.of("snapshot", "restore", backup.toString(), "--data-dir=" + restored);
      default -> isLeasectl ? ownArguments() : List.of();
    };
  }

  private List<String> ownArguments() {
    return switch (feature) {
      case SEMAPHORE -> List.of("lock", Seeds.LOCK, "--permits=3", "--", "true");
      case RUN_ONCE -> List.of("lock", Seeds.LOCK, "--once=" + UUID.randomUUID(), "--", "true");
      case PUT_WITH_TTL -> List.of("put", "--ttl=60s", Seeds.KEY, value());
      case LIST_LOCKS -> List.of("locks");
      case SEARCH_LOCKS -> List.of("locks", "--contains=" + Seeds.ONE_LOCK);
      case WHY -> List.of("why", Seeds.ONE_LOCK);
      case LIST_HOLDERS -> List.of("lease", "list", "--holders");
      default -> List.of();
    };
  }
}
