package io.leasehold.launch;

import io.grpc.StatusRuntimeException;
import io.leasehold.api.etcdserverpb.StatusResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Runs the helper commands of the launcher script.
 *
 * <ul>
 *   <li>{@code ports PORT...}: check that they are free
 *   <li>{@code free-ports COUNT}: print the first of COUNT consecutive free ports
 *   <li>{@code certificates DIRECTORY}: create certificates for a local cluster
 *   <li>{@code prove SECONDS MEMBER...}: wait for a leader, then grant, renew and revoke a lease
 *   <li>{@code close MEMBER...}: add users and enable auth
 *   <li>{@code await SECONDS NAME MEMBER...}: wait until a member has caught up, if there can be a
 *       leader
 *   <li>{@code add NAME MEMBER...}: add a member that is about to start
 *   <li>{@code joined SECONDS NAME MEMBER...}: wait until a member that was added votes
 *   <li>{@code remove NAME MEMBER...}: remove a member from the cluster
 *   <li>{@code leader MEMBER...}: print the leader's name
 *   <li>{@code status MEMBER...}: print one line per member
 *   <li>{@code exercise SECONDS MEMBER...}: run a training workload for SECONDS in each role
 * </ul>
 *
 * <p>Exit code 0 only when it worked; otherwise one line on standard error says why not.
 */
public final class Main {
  /** Allows for a few elections and a slow leader. */
  static final long LEADER_SECONDS_MAX = 15;

  private Main() {}

  public static void main(String[] args) {
    int code = 0;
    try {
      run(args[0], List.of(args).subList(1, args.length));
    } catch (LaunchException e) {
      System.err.println("leasehold: " + e.getMessage());
      code = 1;
    } catch (StatusRuntimeException e) {
      System.err.println("leasehold: a member answered " + e.getStatus());
      code = 1;
    }
    System.out.flush();
    // Channels' threads need not be waited for.
    System.exit(code);
  }

  private static void run(String command, List<String> words) throws LaunchException {
    switch (command) {
      case "ports" -> {
        List<Integer> ports = new ArrayList<>();
        words.forEach(word -> ports.add(Integer.valueOf(word)));
        Ports.requireFree(ports);
      }
      case "free-ports" -> System.out.println(Ports.findFree(Integer.parseInt(words.get(0))));
      case "certificates" -> LocalTls.make(Path.of(words.get(0)));
      case "prove" -> {
        try (Members members = new Members(LaunchedMember.listOf(words.subList(1, words.size())))) {
          new SmokeCheck(members, System.out).run(Long.parseLong(words.get(0)));
        }
      }
      case "close" -> {
        try (Members members = new Members(LaunchedMember.listOf(words))) {
          new InitialUsers(members.currentLeader(LEADER_SECONDS_MAX)).add();
          System.out.println("  clients without a user are rejected");
        }
      }
      case "await" ->
          await(Long.parseLong(words.get(0)), words.get(1), words.subList(2, words.size()));
      case "add", "remove" -> {
        try (Members members = new Members(LaunchedMember.listOf(words.subList(1, words.size())))) {
          LaunchedMember changed = members.named(words.get(0)).member();
          ClusterResizer changes = new ClusterResizer(members);
          if (command.equals("add")) {
            changes.add(changed);
          } else {
            changes.remove(changed);
          }
        }
      }
      case "joined" -> {
        try (Members members = new Members(LaunchedMember.listOf(words.subList(2, words.size())))) {
          LaunchedMember added = members.named(words.get(1)).member();
          new ClusterResizer(members).awaitVote(added, Long.parseLong(words.get(0)), System.out);
        }
      }
      case "leader" -> {
        try (Members members = new Members(LaunchedMember.listOf(words))) {
          System.out.println(members.currentLeader(LEADER_SECONDS_MAX).member().name());
        }
      }
      case "status" -> {
        try (Members members = new Members(LaunchedMember.listOf(words))) {
          if (!StatusTable.print(members, System.out)) {
            throw new LaunchException("no member leads");
          }
        }
      }
      case "exercise" -> {
        try (Members members = new Members(LaunchedMember.listOf(words.subList(1, words.size())))) {
          new Exercise(members).run(Integer.parseInt(words.get(0)));
        }
      }
      default -> throw new LaunchException("unknown command " + command);
    }
  }

  private static void await(long secondsMax, String name, List<String> words)
      throws LaunchException {
    long startNanos = System.nanoTime();
    try (Members members = new Members(LaunchedMember.listOf(words))) {
      Optional<StatusResponse> status = members.awaitCaughtUp(members.named(name), secondsMax);
      if (status.isEmpty()) {
        System.out.println(
            name
                + " runs, and waits for a leader: that takes a majority of the "
                + members.clients().size()
                + " members; start another with "
                + Advice.command("restart N"));
        return;
      }
      System.out.printf(
          Locale.ROOT,
          "%s runs, applied index %d, after %.1f s%n",
          name,
          status.get().getRaftAppliedIndex(),
          (System.nanoTime() - startNanos) / 1e9);
    }
  }
}
