package io.leasehold.harness;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Lists the servers that a test suite can run against: Leasehold, its previous release, and etcd as
 * the reference for compatibility. Both take the same flags.
 */
public enum Server {
  LEASEHOLD {
    @Override
    List<String> command(String heap, List<String> arguments) {
      return Distribution.command(heap, arguments);
    }
  },

  /** Our last release, where {@code tools/former-release} has built it. No suite runs on it. */
  FORMER {
    @Override
    List<String> command(String heap, List<String> arguments) {
      return Distribution.formerCommand(heap, arguments);
    }
  },

  /** Release 0.2, which that script builds too. */
  RELEASE_0_2 {
    @Override
    List<String> command(String heap, List<String> arguments) {
      return Distribution.command(Distribution.RELEASE_0_2, heap, arguments);
    }
  },

  /** Debian's {@code etcd-server}; the service of that name need not run. */
  ETCD {
    @Override
    List<String> command(String heap, List<String> arguments) {
      List<String> command = new ArrayList<>(List.of(ETCD_PROGRAM));
      command.addAll(arguments);
      return command;
    }
  };

  private static final String ETCD_PROGRAM = "etcd";

  /** Returns the command of one member. */
  abstract List<String> command(String heap, List<String> arguments);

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
