package io.leasehold.bench.scenario;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Holds the command-line options that override a scenario's defaults. Null means the default. */
public final class LoadOptions {
  @Option(names = "--seconds", paramLabel = "N", description = "to measure, for each scenario")
  public @Nullable Integer seconds;

  @Option(names = "--warm-up", paramLabel = "N", description = "seconds of the same load before")
  public @Nullable Integer warmUpSeconds;

  @Option(names = "--first-warm-up", paramLabel = "N", description = "the same, on new members")
  public @Nullable Integer firstWarmUpSeconds;

  @Option(
      names = "--leases",
      paramLabel = "N",
      description = "the number of leases, or of keys in a scenario about many keys")
  public @Nullable Integer leases;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description =
          "operations a second, timed from when they are due; default as many as possible")
  public @Nullable Integer ratePerSecond;

  @Option(
      names = "--through",
      paramLabel = "leader|follower|all",
      description = "the members that clients connect to")
  public @Nullable Route route;
}
