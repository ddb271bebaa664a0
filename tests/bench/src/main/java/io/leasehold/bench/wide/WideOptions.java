package io.leasehold.bench.wide;

import io.leasehold.bench.cluster.BenchException;
import io.leasehold.bench.cluster.BenchTarget;
import io.leasehold.harness.Distribution;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Holds the options of {@code bench wide}. */
public final class WideOptions {
  @Parameters(
      paramLabel = "NAME",
      description = "features and interfaces; default all. A wrong name lists them")
  List<String> names = new ArrayList<>();

  @Option(
      names = "--target",
      paramLabel = "leasehold|former",
      description = "the release, with its own clients; default leasehold")
  BenchTarget target = BenchTarget.LEASEHOLD;

  @Option(names = "--limit", paramLabel = "SECONDS", description = "for a cell's step; default 20")
  int limitSeconds = 20;

  @Option(names = "--check", description = "one call on each small input, without a warm-up")
  boolean isCheck;

  /** Returns whether the run measures the whole table of performance.md. */
  public boolean isPublished() {
    return names.isEmpty() && !isFormer() && !isCheck;
  }

  public boolean isFormer() {
    return target == BenchTarget.FORMER;
  }

  /** Returns the root of the build that is measured. */
  public Path release() {
    return isFormer() ? Distribution.FORMER : Distribution.ROOT;
  }

  /** Throws if an option is invalid. */
  void check() {
    if (target == BenchTarget.ETCD) {
      throw new BenchException("--target: choose leasehold or former");
    }
    if (limitSeconds < 1) {
      throw new BenchException("--limit " + limitSeconds + ": not a positive number");
    }
    List<String> features = Stream.of(Feature.values()).map(Feature::label).toList();
    List<String> clients = Stream.of(Client.values()).map(Client::label).toList();
    for (String name : names) {
      if (!features.contains(name) && !clients.contains(name)) {
        throw new BenchException(
            "%s is neither a feature (%s) nor an interface (%s)"
                .formatted(name, String.join(" ", features), String.join(" ", clients)));
      }
    }
  }

  Duration limit() {
    return Duration.ofSeconds(limitSeconds);
  }

  List<Feature> features() {
    return namedOrAll(List.of(Feature.values()), Feature::label);
  }

  List<Client> clients() {
    return namedOrAll(List.of(Client.values()), Client::label);
  }

  private <T> List<T> namedOrAll(List<T> all, Function<T, String> label) {
    List<T> named = all.stream().filter(one -> names.contains(label.apply(one))).toList();
    return named.isEmpty() ? all : named;
  }
}
