package io.leasehold.launch;

import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.cli.wire.WireException;
import io.leasehold.tls.CertificateDirectory;
import java.nio.file.Path;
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

  public static void main(String[] args) throws InterruptedException {
    int code = 0;
    try {
      run(args[0], List.of(args).subList(1, args.length));
    } catch (LaunchException e) {
      System.err.println("leasehold: " + e.getMessage());
      code = 1;
    } catch (WireException e) {
      System.err.println("leasehold: a call to a member failed: " + e.getMessage());
      code = 1;
    }
    System.out.flush();
    // Channels' threads need not be waited for.
    System.exit(code);
  }

  /** Returns a command of the script for the same cluster, as the user has to type it. */
  static String scriptCommand(String words) {
    // The script sets its own name, and the option that names the cluster's directory.
    return System.getProperty("leasehold.command", "./leasehold")
        + " "
        + words
        + System.getProperty("leasehold.hint", "");
  }

  private static void run(String command, List<String> words) throws InterruptedException {
    switch (command) {
      case "ports" -> Ports.requireFree(words.stream().map(Integer::valueOf).toList());
      case "free-ports" -> System.out.println(Ports.findFree(Integer.parseInt(words.get(0))));
      case "certificates" ->
          LocalSecurity.issueCertificates(new CertificateDirectory(Path.of(words.get(0))));
      default -> {
        try (Members members =
            new Members(words.stream().filter(word -> word.contains("=")).toList())) {
          run(command, words, members);
        }
      }
    }
  }

  private static void run(String command, List<String> words, Members members)
      throws InterruptedException {
    ClusterResizer resizer = new ClusterResizer(members);
    switch (command) {
      case "prove" -> new SmokeCheck(members, System.out).run(seconds(words));
      case "close" -> {
        LocalSecurity.enableAuth(members.currentLeader(LEADER_SECONDS_MAX));
        System.out.println("  clients without a user are rejected");
      }
      case "await" -> await(members, words.get(1), seconds(words));
      case "add" -> resizer.add(members.named(words.get(0)));
      case "remove" -> resizer.remove(members.named(words.get(0)));
      case "joined" -> resizer.awaitVote(members.named(words.get(1)), seconds(words), System.out);
      case "leader" -> System.out.println(members.currentLeader(LEADER_SECONDS_MAX).name());
      case "status" -> {
        if (!StatusTable.print(members, System.out)) {
          throw new LaunchException("no member leads");
        }
      }
      case "exercise" -> new TrainingWorkload(members).run(seconds(words));
      default -> throw new LaunchException("unknown command " + command);
    }
  }

  private static long seconds(List<String> words) {
    return Long.parseLong(words.get(0));
  }

  private static void await(Members members, String name, long secondsMax) {
    long startNanos = System.nanoTime();
    Optional<StatusResponse> status = members.awaitCaughtUp(members.named(name), secondsMax);
    if (status.isEmpty()) {
      System.out.println(
          name
              + " runs, and waits for a leader: that takes a majority of the "
              + members.clients().size()
              + " members; start another with "
              + Main.scriptCommand("restart N"));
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
