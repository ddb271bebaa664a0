package io.leasehold.bench.run;

import io.leasehold.bench.cluster.BenchCluster.SecurityMode;
import io.leasehold.bench.cluster.BenchException;
import io.leasehold.bench.cluster.BenchTarget;
import io.leasehold.bench.cluster.MemberDisks;
import io.leasehold.bench.scenario.LoadOptions;
import io.leasehold.bench.scenario.Scenario;
import io.leasehold.bench.scenario.Scenarios;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Holds the options of the commands that run scenarios. */
final class RunOptions {
  @Parameters(paramLabel = "SCENARIO", description = "see bench list")
  List<String> names = new ArrayList<>();

  @Option(
      names = "--target",
      paramLabel = "leasehold|former|etcd",
      description = "what run starts; default leasehold")
  BenchTarget target = BenchTarget.LEASEHOLD;

  @Option(
      names = "--endpoints",
      split = ",",
      paramLabel = "HOST:PORT",
      description = "what run measures instead of members of its own")
  List<String> endpoints = new ArrayList<>();

  @Option(names = "--members", paramLabel = "N", description = "default 3")
  int members = 3;

  @Option(names = "--heap", paramLabel = "SIZE", description = "of a member's JVM; default 1g")
  String heap = "1g";

  @Option(names = "--tls", description = "mutual TLS, between members too")
  boolean hasTls;

  @Option(names = "--users", description = "as --tls, and members check permissions")
  boolean hasUsers;

  @Option(names = "--journalled", description = "a journalled ext4 for each member; needs root")
  boolean isJournalled;

  @Option(names = "--rounds", paramLabel = "N", description = "default 2 for compare, else 1")
  @Nullable Integer rounds;

  @Option(names = "--threads", paramLabel = "N", description = "of the generator; default 1")
  int threads = 1;

  @Option(names = "--json", paramLabel = "FILE", description = "append each result as a line")
  @Nullable Path json;

  @Mixin LoadOptions load = new LoadOptions();

  /** Checks the options, and returns the named scenarios or else the default ones. */
  List<Scenario> scenarios(List<String> byDefault) {
    requireRange("--members", members, 1, 9);
    requireRange("--rounds", rounds, 1, 1000);
    requireRange("--threads", threads, 1, 64);
    requireRange("--seconds", load.seconds, 1, 100_000);
    requireRange("--warm-up", load.warmUpSeconds, 0, 100_000);
    requireRange("--first-warm-up", load.firstWarmUpSeconds, 0, 100_000);
    requireRange("--leases", load.leases, 1, 16_000_000);
    requireRange("--rate", load.ratePerSecond, 1, 100_000_000);
    if (access() != SecurityMode.OPEN && !endpoints.isEmpty()) {
      throw new BenchException(
          "--tls and --users go with members of our own: leave --endpoints out");
    }
    if (isJournalled && !endpoints.isEmpty()) {
      throw new BenchException("--journalled goes with members of our own: leave --endpoints out");
    }
    disks().check();
    return (names.isEmpty() ? byDefault : names).stream().map(Scenarios::named).toList();
  }

  private static void requireRange(String option, @Nullable Integer value, int min, int max) {
    if (value != null && (value < min || value > max)) {
      throw new BenchException(option + " " + value + ": not a number from " + min + " to " + max);
    }
  }

  MemberDisks disks() {
    return isJournalled ? MemberDisks.JOURNALLED : MemberDisks.SHARED;
  }

  SecurityMode access() {
    return hasUsers ? SecurityMode.USERS : hasTls ? SecurityMode.TLS : SecurityMode.OPEN;
  }
}
