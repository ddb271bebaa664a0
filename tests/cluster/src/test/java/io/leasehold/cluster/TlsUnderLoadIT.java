package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.BulkGrants;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.MetricsPage;
import io.leasehold.harness.RenewalLoad;
import io.leasehold.harness.TlsFixtures;
import io.leasehold.tls.CertificateAuthority;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that no lease is lost when a cluster's TLS configuration changes under renewal load. */
@Tag("long")
@Timeout(900)
final class TlsUnderLoadIT {
  private static final Duration READY_MAX = Duration.ofSeconds(60);
  private static final Duration TTL = Duration.ofSeconds(15);
  private static final int LEASES = 1000;

  private static final Duration LONG_TTL = Duration.ofMinutes(2);
  private static final int MANY_LEASES = 100_000;

  @TempDir Path home;

  /** The recipe of docs/run/security.md. */
  @Test
  void threeRollingRestartsLeadFromPlainTextToTls() throws Exception {
    TlsFixtures files = new TlsFixtures(home.resolve("tls"));
    String[] both =
        Stream.concat(Stream.of(files.flags()), Stream.of("--tls-migration=true"))
            .toArray(String[]::new);
    try (LoopbackCluster cluster = LoopbackCluster.start(home.resolve("members"));
        RenewalLoad load = new RenewalLoad(cluster.members(), TTL, Duration.ofSeconds(2))) {
      List<Long> leases =
          BulkGrants.many(cluster.members(), LEASES, TTL.toSeconds(), 64, load::add);
      load.awaitAnswers(2 * LEASES);

      restartInTurn(cluster, load, both);

      String peers =
          cluster.members().stream()
              .map(member -> member.name() + "=https://127.0.0.1:" + (member.clientPort() + 1))
              .collect(Collectors.joining(","));
      cluster.members().forEach(member -> useHttps(member, peers));
      restartInTurn(cluster, load, both);

      // Clients switch next; after that, plaintext is no longer needed.
      cluster.members().forEach(member -> member.speakTls(files.client()));
      load.awaitAnswers(2 * LEASES);
      for (MemberProcess member : cluster.members()) {
        for (String port : List.of("client", "peer")) {
          Conditions.await(
              "no plain text on the " + port + " port of " + member.name(),
              READY_MAX,
              () ->
                  MetricsPage.value(
                          member, "leasehold_tls_plain_text_connections{port=\"" + port + "\"}")
                      == 0);
        }
      }
      restartInTurn(cluster, load, files.flags());

      assertThat(load.ended()).isEmpty();
      for (MemberProcess member : cluster.members()) {
        assertThat(LoopbackCluster.leaseIds(member)).containsAll(leases);
      }
    }
  }

  private static void useHttps(MemberProcess member, String peers) {
    int port = member.clientPort();
    member.set("--listen-client-urls", "https://127.0.0.1:" + port);
    member.set("--advertise-client-urls", "https://127.0.0.1:" + port);
    member.set("--listen-peer-urls", "https://127.0.0.1:" + (port + 1));
    member.set("--initial-advertise-peer-urls", "https://127.0.0.1:" + (port + 1));
    member.set("--initial-cluster", peers);
  }

  private static void restartInTurn(LoopbackCluster cluster, RenewalLoad load, String... flags) {
    for (MemberProcess member : cluster.members()) {
      assertThat(member.stop()).as(member.lastLines()).isZero();
      long applied = cluster.leader(member).status().getRaftAppliedIndex();
      member.start(flags);
      cluster.awaitReady();
      Conditions.await(
          member.name() + " has caught up",
          READY_MAX,
          () -> member.status().getRaftAppliedIndex() >= applied);
      load.awaitAnswers(2 * LEASES);
    }
  }

  @Test
  void theAuthorityIsReplacedUnderAHundredThousandLeases() throws Exception {
    TlsFixtures files = new TlsFixtures(home.resolve("tls"));
    try (LoopbackCluster cluster =
            LoopbackCluster.startSecured(home.resolve("members"), files.client(), files.flags());
        RenewalLoad load = new RenewalLoad(cluster.members(), LONG_TTL, LONG_TTL.dividedBy(4))) {
      List<Long> leases =
          BulkGrants.many(cluster.members(), MANY_LEASES, LONG_TTL.toSeconds(), 256, load::add);
      load.awaitAnswers(2 * MANY_LEASES);

      CertificateAuthority former = files.authority();
      CertificateAuthority next = files.changeAuthority();
      files.trust(former, next);
      awaitReloads(cluster, 1);
      reconnect(cluster, files);

      files.renew();
      awaitReloads(cluster, 2);
      reconnect(cluster, files);
      load.awaitAnswers(2 * MANY_LEASES);

      files.trust(next);
      awaitReloads(cluster, 3);
      reconnect(cluster, files);
      load.awaitAnswers(2 * MANY_LEASES);

      // Restarted members connect to their peers using only the new CA.
      MemberProcess follower = cluster.follower();
      assertThat(follower.stop()).isZero();
      follower.start(files.flags());
      cluster.awaitReady();
      assertThat(load.ended()).isEmpty();
      // AssertJ's containsAll compares each pair, which takes minutes for so many leases.
      Set<Long> listed = LoopbackCluster.leaseIds(cluster.leader());
      assertThat(leases).hasSize(MANY_LEASES).allMatch(listed::contains);
    }
  }

  /** Has clients begin new connections with the files as they are now. */
  private static void reconnect(LoopbackCluster cluster, TlsFixtures files) {
    cluster.members().forEach(member -> member.speakTls(files.client()));
  }

  private static void awaitReloads(LoopbackCluster cluster, int count) {
    for (MemberProcess member : cluster.members()) {
      for (String port : List.of("client", "peer")) {
        Conditions.await(
            member.name() + " has read its files again",
            READY_MAX,
            () ->
                MetricsPage.value(
                        member,
                        "leasehold_tls_reloads_total{port=\"" + port + "\",result=\"loaded\"}")
                    >= count);
      }
    }
  }
}
