package io.leasehold.harness;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Lists the servers that a test suite can run against: Leasehold, its previous release, and etcd as
 * the reference for compatibility. Both take the same flags.
 */
public enum Server implements Backend {
  LEASEHOLD(Distribution.ROOT),

  /** Our last release, where {@code tools/former-release} has built it. No suite runs on it. */
  FORMER(Distribution.FORMER),

  /** Debian's {@code etcd-server}; the service of that name need not run. */
  ETCD(null);

  private static final String ETCD_PROGRAM = "etcd";

  @SuppressWarnings("ImmutableEnumChecker") // a path is immutable
  private final @Nullable Path build;

  Server(@Nullable Path build) {
    this.build = build;
  }

  @Override
  public Program start(MemberProcess member, List<String> flags) {
    List<String> command = new ArrayList<>(List.of(ETCD_PROGRAM));
    if (build != null) {
      command = Distribution.command(build, "384m", List.of());
      command.addAll(command.size() - 1, member.jvmOptions());
    }
    return Backend.processes(command, Map.of()).start(member, flags);
  }

  /** Skips the test unless this release has been built. */
  public void assumeBuilt() {
    assumeTrue(
        build != null && Files.exists(build.resolve("commit")),
        "the last release is not built (tools/former-release)");
  }

  /** Returns the installed servers among those in {@code -Dleasehold.servers}; by default ours. */
  public static List<Server> chosen() {
    String names = System.getProperty("leasehold.servers", LEASEHOLD.name());
    return installed(Arrays.stream(names.split(",", -1)).map(Server::valueOf).toList());
  }

  /** Returns Leasehold, and etcd if it is installed. */
  public static List<Server> present() {
    return installed(List.of(LEASEHOLD, ETCD));
  }

  private static List<Server> installed(List<Server> wanted) {
    List<Server> servers = new ArrayList<>(wanted);
    if (servers.contains(ETCD) && !HostPrograms.works(ETCD_PROGRAM, "--version")) {
      System.out.println(
          "Skipped against etcd: etcd is not installed (Debian package etcd-server)");
      servers.remove(ETCD);
    }
    return servers;
  }
}
