package io.leasehold.client.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.Server;
import io.leasehold.harness.TlsFixtures;
import io.leasehold.spring.boot.LeaseholdAutoConfiguration;
import io.leasehold.tls.Credentials;
import io.leasehold.tls.PemText;
import io.leasehold.tls.time.SystemInstantSource;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;

/** Tests a Spring application whose certificate is replaced and then revoked while it runs. */
@Tag("tools")
@Timeout(120)
final class ReloadedBundleIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir Path home;

  @Test
  void reconnectsWithTheNewCertificateAndKeepsItsLock() throws Exception {
    TlsFixtures tls = new TlsFixtures(home.resolve("tls"));
    revoke(tls, List.of());
    List<String> flags = new ArrayList<>(List.of(tls.flags()));
    flags.addAll(List.of("--client-crl-file", tls.file("crl.pem").toString()));
    var unused = tls.clientOf("billing");
    BigInteger former =
        Credentials.read(tls.file("billing.pem"), tls.file("billing.key"))
            .certificate()
            .getSerialNumber();
    try (LoopbackCluster cluster =
            LoopbackCluster.startSecured(
                Server.LEASEHOLD, home, "128m", 1, tls.client(), flags.toArray(String[]::new));
        AnnotationConfigApplicationContext application = application(cluster.member(0), tls);
        Hold hold =
            application
                .getBean(LeaseClient.class)
                .tryHold("nightly", PATIENCE, Duration.ofSeconds(10))
                .orElseThrow()) {
      CompletableFuture<Void> reloaded = new CompletableFuture<>();
      application
          .getBean(SslBundles.class)
          .addBundleUpdateHandler("cluster", bundle -> reloaded.complete(null));
      unused = tls.clientOf("billing");
      reloaded.get();

      revoke(tls, List.of(former));
      Conditions.await(
          "the member closes the connection",
          PATIENCE,
          () -> cluster.member(0).logText().contains("closed the connection"));

      assertThat(hold.confirmHeld()).isTrue();
      Duration left = hold.remaining();
      Conditions.await("a renewal succeeds", PATIENCE, () -> hold.remaining().compareTo(left) > 0);
    }
  }

  private static void revoke(TlsFixtures tls, List<BigInteger> serials) throws IOException {
    Instant now = new SystemInstantSource().instant();
    Map<BigInteger, Instant> revoked =
        serials.stream().collect(Collectors.toMap(serial -> serial, serial -> now));
    PemText.write(
        tls.file("crl.pem"), tls.authority().revocationList(revoked, now, Duration.ofDays(1)));
  }

  private static AnnotationConfigApplicationContext application(
      MemberProcess member, TlsFixtures tls) {
    String bundle = "spring.ssl.bundle.pem.cluster.";
    Map<String, Object> properties =
        Map.ofEntries(
            Map.entry("leasehold.endpoints", member.endpoint()),
            Map.entry("leasehold.ssl.bundle", "cluster"),
            Map.entry("spring.ssl.bundle.watch.file.quiet-period", "500ms"),
            Map.entry(bundle + "reload-on-update", "true"),
            Map.entry(bundle + "truststore.certificate", "file:" + tls.file("ca.pem")),
            Map.entry(bundle + "keystore.certificate", "file:" + tls.file("billing.pem")),
            Map.entry(bundle + "keystore.private-key", "file:" + tls.file("billing.key")));
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    context
        .getEnvironment()
        .getPropertySources()
        .addFirst(new MapPropertySource("test", properties));
    context.register(SslAutoConfiguration.class, LeaseholdAutoConfiguration.class);
    context.refresh();
    return context;
  }
}
