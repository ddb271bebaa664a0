package io.leasehold.launch.rpc;

import io.leasehold.cli.wire.WireException;
import io.leasehold.launch.LaunchException;
import java.io.PrintStream;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;

/** Smoke-tests a cluster: grants a lease, renews it through a follower and revokes it. */
final class SmokeCheck {
  private static final long TTL_SECONDS = 10;

  private final Members members;
  private final PrintStream out;

  SmokeCheck(Members members, PrintStream out) {
    this.members = members;
    this.out = out;
  }

  void run(long secondsMax) {
    long startNanos = System.nanoTime();
    MemberClient leader = members.awaitLeader(secondsMax);
    out.printf(
        Locale.ROOT, "  %-52s %8.1f s%n", leader.name() + " leads", since(startNanos) / 1000);
    // A majority is enough: report unresponsive members and continue with the rest.
    Set<MemberClient> serving = members.statuses().keySet();
    for (MemberClient client : members.clients()) {
      if (client.isRunning() && !serving.contains(client)) {
        out.println("  " + client.name() + " does not answer yet");
      }
    }
    MemberClient other = leader;
    for (MemberClient client : serving) {
      other = client.equals(leader) ? other : client;
    }
    MemberClient follower = other;
    String through =
        " through " + (follower.equals(leader) ? "leader " : "follower ") + follower.name();

    long leaseId =
        timed(
            "granted a lease of " + TTL_SECONDS + " s through leader " + leader.name(),
            () -> leader.grant(TTL_SECONDS));
    long renewed = timed("renewed it" + through, () -> follower.renew(leaseId));
    if (renewed != TTL_SECONDS) {
      throw new LaunchException("the renewal" + through + " answered TTL " + renewed);
    }
    timed("revoked it" + through, () -> follower.revoke(leaseId));
    for (MemberClient client : serving) {
      long remaining = client.remainingSeconds(leaseId);
      if (remaining != -1) {
        throw new LaunchException(
            client.name() + " still gives the revoked lease " + remaining + " s");
      }
    }
    out.println("  every member says that it is gone");
  }

  private <T> T timed(String what, Supplier<T> step) {
    long startNanos = System.nanoTime();
    T result;
    try {
      result = step.get();
    } catch (WireException e) {
      throw new LaunchException("could not do this: " + what + ": " + e.getMessage());
    }
    out.printf(Locale.ROOT, "  %-52s %8.1f ms%n", what, since(startNanos));
    return result;
  }

  private static double since(long startNanos) {
    return (System.nanoTime() - startNanos) / 1e6;
  }
}
