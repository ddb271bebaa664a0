package io.leasehold.client.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.Bytes;
import io.leasehold.client.Hold;
import io.leasehold.client.KeyRange;
import io.leasehold.client.Leader;
import io.leasehold.client.LeaderView;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseEvent;
import io.leasehold.client.LossReason;
import io.leasehold.client.OnLoss;
import io.leasehold.client.Registration;
import io.leasehold.client.ServiceInstance;
import io.leasehold.client.ServiceRegistry;
import io.leasehold.client.ServiceView;
import io.leasehold.client.Session;
import io.leasehold.harness.Conditions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests sessions, elections and the service registry through the client. */
@Tag("tools")
final class RecipesIT extends WithClient {
  private static final Duration TTL = Duration.ofSeconds(5);

  @Test
  void leadershipPassesFromCandidateToCandidateInOrder() throws Exception {
    List<Optional<Leader>> observed = new CopyOnWriteArrayList<>();
    try (LeaseClient other = LeaseClient.connect(cluster.endpoints());
        LeaderView view = client.observe("e/pass", observed::add)) {
      Candidate first = new Candidate(client, "e/pass", "first", TTL);
      Hold term = first.nextTerm(SOON).orElseThrow();
      Candidate second = new Candidate(other, "e/pass", "second", TTL);
      awaitQueue("e/pass/", 2);
      assertThat(second.isLeader()).isFalse();

      term.close();
      long token = second.nextTerm(SOON).orElseThrow().fencingToken();
      assertThat(token).isGreaterThan(term.fencingToken());
      assertThat(first.isLeader()).isFalse();
      Conditions.await(
          "the observer knows",
          SOON,
          () -> view.leader().equals(Optional.of(new Leader("second", token))));

      second.close();
      Hold last = first.nextTerm(SOON).orElseThrow();
      assertThat(last.fencingToken()).isGreaterThan(token);
      first.close();
      assertThat(last.isHeld()).isFalse();
      Conditions.await("nobody leads", SOON, () -> view.leader().isEmpty());
      assertThat(observed).contains(Optional.of(new Leader("first", term.fencingToken())));
    }
  }

  @Test
  void leaderWhoseLeaseIsRevokedIsDeposedAndCampaignsAgain() throws Exception {
    try (Candidate candidate = new Candidate(client, "e/revoked", "me", TTL)) {
      Hold term = candidate.nextTerm(SOON).orElseThrow();

      client.leases().revoke(entries("e/revoked/").get(0).leaseId());

      assertThat(candidate.nextTerm(SOON).orElseThrow().fencingToken())
          .isGreaterThan(term.fencingToken());
      assertThat(term.lost().get()).isEqualTo(LossReason.REVOKED);
    }
  }

  @Test
  void registrationIsDiscoveredRecreatedAndRemovedOnClose() {
    ServiceRegistry registry = client.registry("services/");
    ServiceInstance one = new ServiceInstance("web", "1", "10.0.0.1:80");
    ServiceInstance two = new ServiceInstance("web", "2", "10.0.0.2:80");
    List<List<ServiceInstance>> heard = new CopyOnWriteArrayList<>();
    try (Registration first = registry.register(one, TTL);
        ServiceView view = registry.discover("web", heard::add)) {
      assertThat(view.instances()).containsExactly(one);
      Conditions.await("it is told", SOON, () -> heard.contains(List.of(one)));
      Registration second = registry.register(two, TTL);
      Conditions.await("both are seen", SOON, () -> view.instances().equals(List.of(one, two)));
      second.close();
      Conditions.await("one is left", SOON, () -> view.instances().equals(List.of(one)));
      Bytes key = Bytes.of("services/web/1");
      long lease = client.keys().get(key).orElseThrow().leaseId();
      client.leases().revoke(lease);
      Conditions.await(
          "the first has healed itself",
          SOON,
          () ->
              first.isRegistered()
                  && client.keys().get(key).filter(entry -> entry.leaseId() != lease).isPresent());
      long unused = client.keys().delete(KeyRange.of(key));
      Conditions.await("and again", SOON, () -> client.keys().get(key).isPresent());
      Conditions.await("that is seen", SOON, () -> view.instances().equals(List.of(one)));
    }
    assertThat(heard).contains(List.of(one, two), List.of(one), List.of());
    assertThat(client.keys().get(Bytes.of("services/web/1"))).isEmpty();
  }

  @Test
  void grantAnewSessionGetsANewLeaseAfterARevoke() {
    List<LeaseEvent> heard = new CopyOnWriteArrayList<>();
    long after;
    try (Session session = client.openSession(TTL, OnLoss.GRANT_ANEW)) {
      session.addListener(heard::add);
      long before = session.leaseId();
      client.leases().revoke(before);
      Conditions.await("there is a new lease", SOON, () -> session.leaseId() != before);
      Conditions.await(
          "it is told", SOON, () -> heard.contains(new LeaseEvent.Granted(session.leaseId())));
      assertThat(session.lossReason()).isEmpty();
      after = session.leaseId();
      assertThat(client.leases().list()).contains(after).doesNotContain(before);
    }
    assertThat(client.leases().list()).doesNotContain(after);
  }
}
