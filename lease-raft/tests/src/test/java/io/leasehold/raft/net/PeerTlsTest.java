package io.leasehold.raft.net;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.cluster.LocalCluster;
import io.leasehold.tls.CertificateAuthority;
import io.leasehold.tls.TlsException;
import io.leasehold.tls.port.PeerTls;
import io.leasehold.tls.port.TestFiles;
import io.leasehold.tls.port.TlsPort;
import io.leasehold.tls.time.SystemInstantSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests TLS between members, and switching a running cluster to TLS. */
@Timeout(300)
@Execution(ExecutionMode.CONCURRENT)
@Tag("cluster")
final class PeerTlsTest {
  /** A member's peer TLS mode. */
  private enum Phase {
    TAKES_BOTH(true, false),
    DIALS_TLS(true, true),
    TAKES_TLS_ALONE(false, true);

    private final boolean takesPlainText;
    private final boolean dialsTls;

    Phase(boolean takesPlainText, boolean dialsTls) {
      this.takesPlainText = takesPlainText;
      this.dialsTls = dialsTls;
    }
  }

  @TempDir Path home;
  private final List<PeerTls> opened = new ArrayList<>();
  private TestFiles files;
  private long lastLease;

  @BeforeEach
  void makeFiles() throws IOException {
    files = new TestFiles(Files.createDirectory(home.resolve("tls")));
  }

  @AfterEach
  void close() {
    opened.forEach(PeerTls::close);
  }

  private PeerTls tls(Phase phase) throws TlsException {
    PeerTls tls =
        new PeerTls(
            new TlsPort(
                "peer",
                files.settings(),
                phase.takesPlainText,
                Set.of(),
                new SystemInstantSource(),
                System::nanoTime),
            phase.dialsTls);
    opened.add(tls);
    return tls;
  }

  private void assertServes(LocalCluster cluster) {
    lastLease++;
    cluster.assertGrants(lastLease);
  }

  private void restart(LocalCluster cluster, String name, Phase phase) throws TlsException {
    cluster.stop(name);
    assertServes(cluster);
    cluster.secure(name, tls(phase));
    cluster.start(name);
    String unused = cluster.awaitLeader();
    assertServes(cluster);
    cluster.awaitSameState();
  }

  @Test
  void aClusterChangesFromPlainTextToTlsMemberByMember() throws Exception {
    try (LocalCluster cluster = LocalCluster.started(home.resolve("data"), 3)) {
      cluster.names().forEach(cluster::awaitMembersOnRecord);
      for (Phase phase : Phase.values()) {
        for (String name : cluster.names()) {
          restart(cluster, name, phase);
        }
      }
      assertThat(cluster.fatalLines()).isEmpty();
      List<PeerTls> last = opened.subList(opened.size() - 3, opened.size());
      assertThat(last).allSatisfy(one -> assertThat(handshakes(one)).isPositive());
    }
  }

  @Test
  void memberThatSkippedAMigrationStepIsStillReachable() throws Exception {
    try (LocalCluster cluster = LocalCluster.started(home.resolve("data"), 3)) {
      cluster.names().forEach(cluster::awaitMembersOnRecord);
      for (String name : cluster.names()) {
        restart(cluster, name, Phase.TAKES_BOTH);
      }
      // The others still dial plain text first.
      restart(cluster, "n1", Phase.TAKES_TLS_ALONE);
      // And this one would have been the first to dial TLS.
      restart(cluster, "n2", Phase.TAKES_TLS_ALONE);
    }
  }

  private static double handshakes(PeerTls tls) {
    TlsPort port = tls.port();
    return port == null ? 0 : port.handshakes();
  }

  @Test
  void theAuthorityOfMembersIsReplacedWhileTheyRun() throws Exception {
    try (LocalCluster cluster = new LocalCluster(home.resolve("data"), 3, 100_000)) {
      for (String name : cluster.names()) {
        cluster.secure(name, tls(Phase.TAKES_TLS_ALONE));
      }
      cluster.startAll();
      assertServes(cluster);

      CertificateAuthority former = files.authority();
      files.changeAuthority();
      files.trust(former, files.authority());
      awaitReloads(1);
      files.renew("renewed");
      reloadNow(2);
      files.trust(files.authority());
      reloadNow(3);

      // New connections, in both directions, go by the new files alone.
      for (String name : cluster.names()) {
        cluster.link(name).cut();
      }
      assertServes(cluster);
      cluster.awaitSameState();
    }
  }

  private void reloadNow(int count) {
    opened.forEach(one -> TestFiles.reload(one.port()));
    awaitReloads(count);
  }

  private void awaitReloads(int count) {
    await("the files read again by all members")
        .until(() -> opened.stream().allMatch(one -> one.port().reloads() >= count));
  }
}
