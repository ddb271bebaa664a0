package io.leasehold.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.api.etcdserverpb.AlarmRequest;
import io.leasehold.api.etcdserverpb.AlarmType;
import io.leasehold.api.etcdserverpb.AuthGrpc;
import io.leasehold.api.etcdserverpb.AuthUserAddRequest;
import io.leasehold.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.cli.it.Operator;
import io.leasehold.client.Bytes;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.Session;
import io.leasehold.conformance.Adapter.Language;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.FirstUsers;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.Server;
import io.leasehold.harness.TlsFixtures;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that all clients know which cluster they talk to, and prove who they are. */
@Timeout(300)
@Tag("tools")
final class IdentityConformanceIT {
  private static final Duration LONG_TTL = Duration.ofMinutes(3);

  /** Less than a restore adds to the revision. */
  private static final long BUMPED = 1_000_000_000;

  private final List<Adapter> started = new CopyOnWriteArrayList<>();

  @TempDir Path home;

  @AfterEach
  void stop() {
    started.forEach(Adapter::close);
  }

  private List<Adapter> start(String role, String endpoints, Map<String, String> variables) {
    List<Adapter> all =
        Language.all().stream().map(it -> new Adapter(it, role, endpoints, variables)).toList();
    started.addAll(all);
    return all;
  }

  @Test
  void aClientKeepsOnlyWhatARestoredClusterKnowsAndRefusesTwoClusters() {
    try (LoopbackCluster own = LoopbackCluster.start(home.resolve("own"), "256m", 1);
        LoopbackCluster other = LoopbackCluster.start(home.resolve("other"), "256m", 1)) {
      String both = own.endpoints() + "," + other.endpoints();
      Parallel.each(
          start("confused", both, Map.of()),
          client -> {
            client.acquire("lock", "any", LONG_TTL);
            client.await("state any", "error .*different clusters.*");
          });

      other.member(0).kill();
      List<Adapter> clients = start("client", both, Map.of());
      Parallel.each(clients, client -> client.hold("lock", client.name + "-kept", LONG_TTL));
      Path backup = home.resolve("backup.db");
      Operator.output(own.endpoints(), "snapshot", "save", backup.toString());
      Parallel.each(
          clients,
          client -> {
            long unused = client.hold("lock", client.name + "-late", LONG_TTL);
            client.run("register " + client.name + " 5");
            client.await("instances " + client.name, client.name + " at .*");
          });

      own.member(0).kill();
      MemberProcess successor = other.member(0);
      successor.wipe();
      Operator.output("", Operator.restore(successor, backup, Operator.NO_LOCK_DELAY));
      successor.start();
      Parallel.each(
          clients,
          client -> {
            client.await("state " + client.name + "-late", "lost .* signalled");
            long kept = client.awaitHeld(client.name + "-kept");
            assertThat(client.ask("holder " + client.name + "-kept")).endsWith(" " + kept);
            assertThat(client.hold("lock", client.name + "-late", LONG_TTL)).isGreaterThan(BUMPED);
          });
      try (LeaseClient reader = LeaseClient.connect(other.endpoints())) {
        for (Adapter client : clients) {
          Bytes key = Bytes.of("services/" + client.name + "/" + client.name);
          Conditions.await(
              key + " is registered again",
              Duration.ofMinutes(1),
              () ->
                  reader.keys().get(key).filter(one -> one.createRevision() > BUMPED).isPresent());
        }
      }
    }
  }

  @Test
  void aRestoreGivesWaitersNewTokensAndLeavesReleasedLocksFree() {
    try (LoopbackCluster cluster = LoopbackCluster.start(home, "256m", 1);
        LeaseClient rival = LeaseClient.connect(cluster.endpoints());
        Session session = rival.openSession(LONG_TTL)) {
      List<Adapter> clients = start("client", cluster.endpoints(), Map.of());
      for (Adapter client : clients) {
        client.hold("lock", client.name + "-released", LONG_TTL);
        client.hold("lock", client.name + "-kept", LONG_TTL);
        assertThat(session.lock(client.name).tryLock()).isTrue();
        client.acquire("lock", client.name, LONG_TTL);
        Conditions.await("it waits", Adapter.SOON, () -> tokens(rival, client.name).size() == 2);
      }
      Path backup = home.resolve("backup.db");
      Operator.output(cluster.endpoints(), "snapshot", "save", backup.toString());
      for (Adapter client : clients) {
        client.run("release " + client.name + "-released");
        client.await("holder " + client.name + "-released", "");
      }

      MemberProcess member = cluster.member(0);
      member.kill();
      member.wipe();
      Operator.output("", Operator.restore(member, backup, Operator.NO_LOCK_DELAY));
      member.start();

      for (Adapter client : clients) {
        client.await("holder " + client.name + "-released", "");
        client.run("release " + client.name + "-kept");
        client.await("holder " + client.name + "-kept", "");
        Conditions.await(
            client.name + " has joined the queue again",
            Adapter.SOON,
            () -> tokens(rival, client.name).stream().anyMatch(token -> token > BUMPED));
        session.lock(client.name).unlock();
        assertThat(client.awaitHeld(client.name)).isGreaterThan(BUMPED);
      }
    }
  }

  private static List<Long> tokens(LeaseClient client, String lock) {
    Read queue = Read.of(KeyRange.prefix(Bytes.of(lock + "/")));
    return client.keys().read(queue).entries().stream().map(key -> key.createRevision()).toList();
  }

  @Test
  void aClientProvesItsUserByCertificateOrByTokensThatExpire() {
    TlsFixtures tls = new TlsFixtures(home.resolve("tls"));
    String[] flags =
        Stream.concat(Stream.of(tls.flags()), Stream.of("--auth-token-ttl=2", "--bcrypt-cost=4"))
            .toArray(String[]::new);
    try (LoopbackCluster cluster =
        LoopbackCluster.startSecured(Server.LEASEHOLD, home, "256m", 1, tls.client(), flags)) {
      var auth = AuthGrpc.newBlockingStub(cluster.member(0).channel());
      var unusedUser =
          auth.userAdd(
              AuthUserAddRequest.newBuilder().setName("billing").setPassword("pass word").build());
      var unusedRole =
          auth.userGrantRole(
              AuthUserGrantRoleRequest.newBuilder().setUser("billing").setRole("root").build());
      FirstUsers.add(cluster.member(0).channel(), "client");
      Map<String, String> variables = new HashMap<>();
      variables.put("LEASE_CLIENT_CACERT", tls.file("ca.pem").toString());
      variables.put("LEASE_CLIENT_CERT", tls.file("client.pem").toString());
      variables.put("LEASE_CLIENT_KEY", tls.file("client.key").toString());
      variables.put("LEASE_CLIENT_NAMESPACE", "team/");
      List<Adapter> certified = start("certified", cluster.endpoints(), variables);
      Parallel.each(certified, client -> client.hold("lock", client.name, LONG_TTL));
      variables.putAll(
          Map.of("LEASE_CLIENT_USER", "billing", "LEASE_CLIENT_PASSWORD", "pass word"));
      Parallel.each(
          start("user", "https://localhost:" + cluster.member(0).clientPort(), variables),
          client -> {
            client.await("holder " + certified.get(0).name, certified.get(0).name + " \\d+");
            long token = client.hold("lock", client.name, Duration.ofSeconds(7));
            Conditions.letPass(Duration.ofSeconds(7));
            assertThat(client.state(client.name)).isEqualTo("alive " + token);
          });
      variables.put("LEASE_CLIENT_PASSWORD", "wrong");
      Parallel.each(
          start("stranger", cluster.endpoints(), variables),
          client -> client.await("holder any", "error .*(authentication failed|too many).*"));
    }
  }

  @Test
  void aClientUsesAnAdvertisedAddressOnlyWithoutEndpointsAndOnlyInItsOwnCluster() {
    try (LoopbackCluster own = LoopbackCluster.start(home.resolve("own"), "256m", 1);
        LoopbackCluster other = LoopbackCluster.start(home.resolve("other"), "256m", 1);
        Network configured = new Network(List.of(own.members()));
        Network advertised = new Network(List.of(own.members()));
        Network foreign = new Network(List.of(other.members()))) {
      MemberProcess member = own.member(0);
      member.kill();
      member.set(
          "--advertise-client-urls",
          "http://" + foreign.endpoints() + ",http://" + advertised.endpoints());
      member.start();
      own.awaitReady();
      Conditions.await(
          "the addresses are advertised",
          Adapter.SOON,
          () -> Operator.output(own.endpoints(), "member", "list").contains(foreign.endpoints()));
      List<Adapter> clients =
          start(
              "learner",
              configured.endpoints(),
              Map.of(
                  "ADAPTER_DISCOVERS",
                  "",
                  "LEASE_CLIENT_USER",
                  "ann",
                  "LEASE_CLIENT_PASSWORD",
                  "secret"));
      Parallel.each(clients, client -> client.hold("lock", client.name, LONG_TTL));
      // The Java client is the last to list the members, and checks them at once.
      Conditions.await("an address is checked", Adapter.SOON, () -> advertised.lastAsked() != null);
      assertThat(advertised.requests()).doesNotContain("/leasehold/v1/");

      configured.setDown(true);
      Parallel.each(clients, client -> client.hold("lock", client.name + "-elsewhere", LONG_TTL));
      assertThat(configured.requests()).contains("secret");
      assertThat(foreign.requests()).isNotEmpty().doesNotContain("secret", "/leasehold/v1/");

      configured.setDown(false);
      for (Adapter client : clients.subList(1, clients.size())) {
        Conditions.await(
            client.name + " returns",
            Adapter.SOON,
            () -> {
              int before = configured.requests().length();
              assertThat(client.ask("holder " + client.name)).startsWith(client.name);
              return configured.requests().indexOf("/v3/kv/range", before) >= 0;
            });
      }
    }
  }

  @Test
  void workDoesNotStartIfItsRunCannotBeRecorded() {
    try (LoopbackCluster cluster = LoopbackCluster.start(home, "256m", 1, "--bcrypt-cost=4")) {
      for (String line :
          List.of(
              "user add ann:secret",
              "role add jobs",
              "user grant-role ann jobs",
              "role grant-permission jobs readwrite job/ --prefix",
              "role grant-permission jobs read job.once/runs")) {
        Operator.output(cluster.endpoints(), line.split(" ", -1));
      }
      FirstUsers.add(cluster.member(0).channel());
      Parallel.each(
          start(
              "reader",
              cluster.endpoints(),
              Map.of("LEASE_CLIENT_USER", "ann", "LEASE_CLIENT_PASSWORD", "secret")),
          client -> {
            client.hold("lock", "job", LONG_TTL);
            assertThat(client.ask("once job monday"))
                .contains("job.once/runs", "permission denied");
            client.run("release job");
          });
    }
  }

  @Test
  void aRunIsRecordedAfterARefusalThatEnds() {
    try (LoopbackCluster cluster = LoopbackCluster.start(home, "256m", 1)) {
      MemberProcess member = cluster.member(0);
      for (Adapter client : start("runner", cluster.endpoints(), Map.of())) {
        client.hold("lock", client.name, LONG_TTL);
        assertThat(client.ask("once " + client.name + " monday")).isEqualTo("working");
        member.ask(
            MaintenanceGrpc.getAlarmMethod(),
            AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                .setAlarm(AlarmType.NOSPACE)
                .setMemberID(member.status().getHeader().getMemberId())
                .build());
        CompletableFuture<String> end =
            CompletableFuture.supplyAsync(() -> client.ask("finish " + client.name + " success"));
        Conditions.letPass(Duration.ofSeconds(2));
        assertThat(end).isNotDone();
        Operator.output(cluster.endpoints(), "alarm", "disarm");
        assertThat(end.join()).isEqualTo("recorded");
      }
    }
  }
}
