package io.leasehold.server.admin;

import io.grpc.netty.shaded.io.netty.handler.codec.http.QueryStringDecoder;
import io.leasehold.server.admin.HealthChecks.Check;
import io.leasehold.server.config.Version;
import io.leasehold.server.http.Page;
import io.leasehold.server.http.Pages;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /metrics}, {@code /livez}, {@code /readyz} (add {@code ?verbose} for each check by
 * name) and etcd's {@code /health} and {@code /version}. Read only. Any thread.
 */
public final class StatusPages implements Pages {
  private static final String PROMETHEUS_TEXT = "text/plain; version=0.0.4; charset=utf-8";
  private static final int OK = 200;
  private static final int UNAVAILABLE = 503;

  /** Maximum scrapes queued behind the running one. */
  private static final int SCRAPES_MAX = 16;

  private final PrometheusMeterRegistry registry;
  private final HealthChecks checks;
  private final Executor scrapes;
  private final Page version;
  private final String nothingHere;

  private StatusPages(
      PrometheusMeterRegistry registry,
      HealthChecks checks,
      Executor scrapes,
      String version,
      String nothingHere) {
    this.registry = registry;
    this.checks = checks;
    this.scrapes = scrapes;
    this.version = Page.json(OK, version);
    this.nothingHere = nothingHere;
  }

  /**
   * Returns the pages for the client port.
   *
   * @param scrapes collects metrics, which is slow; may reject tasks
   */
  public static StatusPages forClients(
      PrometheusMeterRegistry registry, HealthChecks checks, Executor scrapes, boolean servesJson) {
    return new StatusPages(
        registry,
        checks,
        scrapes,
        "{" + etcdVersion() + "}",
        "this port serves etcd's API as gRPC, which needs HTTP/2"
            + (servesJson
                ? ", and as JSON under /v3/. It also serves the console at /ui, and"
                : "; the JSON gateway is disabled. It also serves")
            + " /health, /livez, /readyz, /version and /metrics\n");
  }

  /** Returns the pages for the metrics port: the same, but with this member's own version. */
  public static StatusPages forOperators(
      PrometheusMeterRegistry registry, HealthChecks checks, Executor scrapes) {
    return new StatusPages(
        registry,
        checks,
        scrapes,
        "{" + etcdVersion() + ",\"leasehold\":\"" + Version.leasehold() + "\"}",
        "see /metrics, /livez, /readyz, /health, /version\n");
  }

  /** Returns an executor that collects metrics, one scrape at a time. The caller shuts it down. */
  public static ExecutorService scrapes(ThreadFactory threads) {
    return new ThreadPoolExecutor(
        1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(SCRAPES_MAX), threads);
  }

  private static String etcdVersion() {
    return "\"etcdserver\":\""
        + Version.ETCD
        + "\",\"etcdcluster\":\""
        + Version.ETCD_CLUSTER
        + '"';
  }

  @Override
  public @Nullable Source at(String path) {
    return switch (path) {
      case "/metrics" -> query -> metrics();
      case "/livez" -> query -> probe(HealthChecks.LIVENESS, query);
      case "/readyz" -> query -> probe(HealthChecks.READINESS, query);
      case "/health" -> this::health;
      case "/version" -> query -> CompletableFuture.completedFuture(version);
      default -> {
        String check = checkAt(path);
        yield check == null ? null : query -> run(List.of(check), query);
      }
    };
  }

  /** Returns the check that a path such as {@code /readyz/non_learner} names; null if none. */
  static @Nullable String checkAt(String path) {
    String check = path.substring(path.lastIndexOf('/') + 1);
    boolean isKnown =
        (path.equals("/livez/" + check) && HealthChecks.LIVENESS.contains(check))
            || (path.equals("/readyz/" + check) && HealthChecks.READINESS.contains(check));
    return isKnown ? check : null;
  }

  private CompletableFuture<Page> probe(List<String> names, String query) {
    Set<String> excluded = new HashSet<>(parameter(query, "exclude"));
    // Unlike in etcd, a learner serves clients.
    excluded.add(HealthChecks.NON_LEARNER);
    if (excluded.contains(HealthChecks.LINEARIZABLE_READ)) {
      // That is how a probe of etcd accepts a member without a leader.
      excluded.add(HealthChecks.LEADER);
    }
    return run(names.stream().filter(name -> !excluded.contains(name)).toList(), query);
  }

  private CompletableFuture<Page> run(List<String> names, String query) {
    boolean isVerbose = !parameter(query, "verbose").isEmpty();
    return checks.run(names).thenApply(results -> page(results, isVerbose));
  }

  private static List<String> parameter(String query, String name) {
    try {
      return new QueryStringDecoder(query, false).parameters().getOrDefault(name, List.of());
    } catch (IllegalArgumentException e) {
      return List.of(); // a wrong escape, which etcd skips too
    }
  }

  @Override
  public String nothingHere() {
    return nothingHere;
  }

  private CompletableFuture<Page> metrics() {
    CompletableFuture<Page> page = new CompletableFuture<>();
    try {
      scrapes.execute(
          () -> {
            try {
              page.complete(Page.ok(PROMETHEUS_TEXT, registry.scrape()));
            } catch (RuntimeException e) {
              page.completeExceptionally(e);
            }
          });
    } catch (RejectedExecutionException e) {
      page.complete(Page.text(UNAVAILABLE, "too many concurrent requests for metrics\n"));
    }
    return page;
  }

  /* Uses etcd's wording, since probes match on the text. */
  private CompletableFuture<Page> health(String query) {
    Set<String> excluded = new HashSet<>();
    parameter(query, "exclude").forEach(alarm -> excluded.add(alarm.toUpperCase(Locale.ROOT)));
    boolean isSerializable = parameter(query, "serializable").contains("true");
    return checks
        .problem(excluded, isSerializable)
        .thenApply(
            problem ->
                Page.json(
                    problem.isEmpty() ? OK : UNAVAILABLE,
                    "{\"health\":\"" + problem.isEmpty() + "\",\"reason\":\"" + problem + "\"}"));
  }

  private static Page page(List<Check> checks, boolean isVerbose) {
    boolean isPassed = checks.stream().allMatch(Check::isPassed);
    StringBuilder text = new StringBuilder();
    for (Check check : checks) {
      if (!check.isPassed()) {
        text.append("[-]").append(check.name()).append(" failed: ").append(check.problem());
        text.append('\n');
      } else if (isVerbose) {
        text.append("[+]").append(check.name()).append(" ok\n");
      }
    }
    text.append(isPassed ? "ok\n" : "not ok\n");
    return Page.text(isPassed ? OK : UNAVAILABLE, text.toString());
  }
}
