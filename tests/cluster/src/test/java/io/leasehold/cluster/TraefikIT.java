package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Etcdctl;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.sockets.FreePorts;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests Traefik, whose etcd client of 3.6 logs in again with its expired token in the request. */
@Tag("long")
@Timeout(900)
final class TraefikIT {
  private static final Duration LENGTH = Duration.ofMinutes(5);
  private static final Duration ROUTE_MAX = Duration.ofSeconds(60);

  @TempDir Path home;
  private final int port = FreePorts.run(1);
  private int routes;

  @Test
  void takesNewRoutesWhileItsTokensExpireAndTheMembersRestart() {
    Etcdctl.assumeInstalled();
    assumeTrue(
        HostPrograms.works("traefik", "version"),
        "traefik is not installed (conda-forge package traefik)");
    try (LoopbackCluster cluster =
        LoopbackCluster.start(home, "--auth-token-ttl", "20", "--bcrypt-cost", "4")) {
      for (String command :
          List.of(
              "user add root:secret",
              "user add traefik:secret",
              "role add routes",
              "role grant-permission routes readwrite --prefix traefik",
              "user grant-role traefik routes",
              "put traefik/http/routers/first/service noop@internal",
              "auth enable")) {
        var unused = Etcdctl.output(cluster.endpoints(), command.split(" ", -1));
      }
      try (ChildProcess traefik = startTraefik(cluster)) {
        for (MemberProcess member : cluster.members()) {
          addRoutes(cluster, traefik);
          assertThat(member.stop()).isZero();
          member.start();
          Conditions.await(
              member.name() + " is healthy",
              ROUTE_MAX,
              () ->
                  Etcdctl.run(member.endpoint(), "--user=root:secret", "get", "k").exitCode() == 0);
        }
        addRoutes(cluster, traefik);
      }
    }
  }

  private ChildProcess startTraefik(LoopbackCluster cluster) {
    return ChildProcess.start(
        Map.of(),
        List.of("traefik"),
        "--global.checkNewVersion=false",
        "--global.sendAnonymousUsage=false",
        "--entryPoints.web.address=127.0.0.1:" + port,
        "--providers.etcd.endpoints=" + cluster.endpoints(),
        "--providers.etcd.username=traefik",
        "--providers.etcd.password=secret");
  }

  /** Adds one route after the other for a quarter of the test, and waits until each is served. */
  private void addRoutes(LoopbackCluster cluster, ChildProcess traefik) {
    long endNanos = System.nanoTime() + LENGTH.dividedBy(4).toNanos();
    while (System.nanoTime() - endNanos < 0) {
      String name = "route-" + ++routes;
      Map.of("service", "noop@internal", "rule", "Path(`/" + name + "`)")
          .forEach(
              (field, value) ->
                  Etcdctl.output(
                      cluster.endpoints(),
                      "--user=root:secret",
                      "--dial-timeout=30s",
                      "--command-timeout=30s",
                      "put",
                      "traefik/http/routers/" + name + "/" + field,
                      value));
      assertThat(Conditions.until(ROUTE_MAX, () -> isServed(name)))
          .as(() -> name + " is not served:\n" + traefik.output())
          .isTrue();
    }
    System.out.println(routes + " routes are served");
  }

  private boolean isServed(String route) throws IOException {
    HttpURLConnection call =
        (HttpURLConnection)
            URI.create("http://127.0.0.1:" + port + "/" + route).toURL().openConnection();
    return call.getResponseCode() != HttpURLConnection.HTTP_NOT_FOUND;
  }
}
