package io.leasehold.cli.start;

import io.leasehold.api.v1.EndingSoonResponse;
import io.leasehold.api.v1.EndingSoonResponse.EndingLease;
import io.leasehold.api.v1.Hold;
import io.leasehold.api.v1.Holder;
import io.leasehold.api.v1.HoldsResponse;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.api.v1.WhyResponse;
import io.leasehold.cli.CommandResult;
import io.leasehold.cli.Main;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Runs the common commands once against a stub member, so that the JVM can record a CDS or AOT
 * cache.
 */
public final class StartupTraining {
  private static final List<String> LINES =
      List.of(
          "version",
          "lease list",
          "lease grant 10",
          "lease grant 10 -w json",
          "lease timetolive 1 --keys",
          "lease keep-alive --once 1",
          "lease revoke 1",
          "put a b",
          "get a --prefix -w json",
          "get a --prefix",
          "del a",
          "txn",
          "member list -w table",
          "endpoint status -w table",
          "endpoint health",
          "locks",
          "why a",
          "lease list --holders",
          "lock a --ttl 60 -- true");

  private static final String TRANSACTION = "mod(\"a\") > \"0\"\n\nput a b\n\nget a\n\n";

  private StartupTraining() {}

  public static void main(String[] arguments) throws InterruptedException {
    java.util.logging.LogManager.getLogManager().reset();
    StubMember member = new StubMember().acceptingAll();
    scriptListings(member);
    // On a busy machine, the default timeouts would leave leasectl without a cache.
    List<String> flags =
        List.of("--endpoints=" + member.endpoint(), "--dial-timeout=1m", "--command-timeout=1m");
    int failed = 0;
    for (String line : LINES) {
      List<String> words = new ArrayList<>(Arrays.asList(line.split(" ", -1)));
      words.addAll(0, flags);
      CommandResult result = CommandResult.of(Map.of(), TRANSACTION, words);
      System.err.print(result.err());
      failed += result.code() == 0 ? 0 : 1;
    }
    if (failed > 0) {
      System.exit(failed);
    }
    // The entry point belongs into the cache too. It exits.
    Main.main(Stream.concat(flags.stream(), Stream.of("get", "a")).toArray(String[]::new));
  }

  /** Gives each listing one row, so that the classes that parse and print rows are loaded. */
  private static void scriptListings(StubMember member) {
    Holder holder = Holder.newBuilder().setName("a").putLabels("host", "a").build();
    Hold hold =
        Hold.newBuilder()
            .setState(Hold.State.HOLDING)
            .setHolder(holder)
            .setAcquiredMillis(1)
            .build();
    HoldsResponse.Group group = HoldsResponse.Group.newBuilder().addHolds(hold).setCount(1).build();
    EndingLease lease = EndingLease.newBuilder().setHolder(holder).build();
    member
        .on(
            InsightGrpc.getHoldsMethod(),
            request -> HoldsResponse.newBuilder().addGroups(group).build())
        .on(
            InsightGrpc.getWhyMethod(),
            request -> WhyResponse.newBuilder().addHolds(hold).setCount(1).build())
        .on(
            InsightGrpc.getEndingSoonMethod(),
            request -> EndingSoonResponse.newBuilder().addLeases(lease).build());
  }
}
