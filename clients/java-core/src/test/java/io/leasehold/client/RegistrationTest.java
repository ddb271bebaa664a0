package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.sim.Request;
import io.leasehold.client.sim.Request.Kind;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.event.Level;

/** Tests against a fake cluster that a registration always restores its key. */
@Timeout(60)
final class RegistrationTest {
  private static final Duration TTL = Duration.ofSeconds(6);
  private static final String KEY = "services/web/1";

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster();

  private Registration register() {
    return new ServiceRegistry(key -> cluster.context, Bytes.of("services/"))
        .register(new ServiceInstance("web", "1", "a"), TTL);
  }

  private long leaseOfKey() {
    return cluster.entry(KEY).orElseThrow().leaseId();
  }

  private void assertRegistered(Registration registration) {
    cluster.settle();
    assertThat(registration.isRegistered()).isTrue();
    assertThat(registration.lossReason()).isEmpty();
    assertThat(cluster.hasLease(leaseOfKey())).isTrue();
  }

  @Test
  void aKeyDeletedByAnotherClientIsWrittenAgain() {
    Registration registration = register();
    assertRegistered(registration);
    cluster.member.delete(KEY);
    assertRegistered(registration);
    registration.close();
    assertThat(cluster.entry(KEY)).isEmpty();
    assertThat(registration.isRegistered()).isFalse();
  }

  @Test
  void aKeyThatIsDeletedBeforeItIsWatchedIsWrittenAgain() {
    cluster.after(Kind.COMMIT, () -> cluster.member.delete(KEY));
    assertRegistered(register());
  }

  @Test
  void aKeyWhoseDeletionWasCompactedAwayIsWrittenAgain() {
    Registration registration = register();
    cluster.member.suspend(true);
    cluster.member.delete(KEY);
    cluster.member.put("elsewhere", "x");
    cluster.member.compact();
    cluster.member.suspend(false);
    assertRegistered(registration);
  }

  @Test
  void aKeyTakenByAnotherClientIsLeftAloneUntilThatClientIsGone() {
    Registration first = register();
    Registration second = register();
    cluster.settle();
    assertThat(first.isRegistered()).isFalse();
    assertRegistered(second);
    second.close();
    assertRegistered(first);
  }

  @Test
  void aRegistrationIsRecreatedWhenItsLeaseEnds() {
    Registration registration = register();
    long before = leaseOfKey();
    cluster.member.endLease(before);
    cluster.pass(TTL);
    assertRegistered(registration);
    assertThat(leaseOfKey()).isNotEqualTo(before);
  }

  @Test
  void leaseThatEndsDuringRegistrationIsReplaced() {
    cluster.after(
        Kind.COMMIT,
        () -> {
          cluster.member.endLease(leaseOfKey());
          cluster.pass(TTL);
        });
    assertRegistered(register());
  }

  @Test
  void registrationIsRestoredAfterAnOutage() {
    Registration registration = register();
    cluster.fallSilent();
    cluster.pass(Duration.ofMinutes(1));
    assertThat(registration.isRegistered()).isFalse();
    assertThat(cluster.entry(KEY)).isEmpty();
    cluster.speak();
    cluster.pass(Duration.ofSeconds(1));
    assertRegistered(registration);
  }

  @Test
  void aWriteThatFailsIsRepeated() {
    Registration registration = register();
    cluster.loseAnswer(Kind.COMMIT);
    cluster.refuse(Kind.COMMIT);
    cluster.member.delete(KEY);
    cluster.settle();
    assertThat(registration.isRegistered()).isFalse();
    cluster.pass(Duration.ofSeconds(1));
    assertRegistered(registration);
  }

  @Test
  void aRegistrationThatFailsAtOnceLeavesNoLease() {
    cluster.loseAnswer(Kind.COMMIT);
    cluster.refuse(Kind.COMMIT);
    assertThatThrownBy(this::register).isInstanceOf(OutcomeUnknownException.class);
    assertThat(cluster.entry(KEY)).isEmpty();
  }

  private String valueOfKey() {
    return cluster.entry(KEY).orElseThrow().value().text();
  }

  @Test
  void updatedValueIsRestoredAfterTheKeyIsDeleted() {
    Registration registration = register();
    registration.update("b");
    assertThat(valueOfKey()).isEqualTo("b");
    cluster.member.delete(KEY);
    assertRegistered(registration);
    assertThat(valueOfKey()).isEqualTo("b");
  }

  @Test
  void anUpdateIsWrittenAgainAfterADelayedCopyOfAnEarlierWrite() {
    Registration registration = register();
    CompletableFuture<Request> delayed = new CompletableFuture<>();
    cluster.script(Kind.COMMIT).add(delayed::complete);
    registration.update("b");
    registration.update("c");
    cluster.pass(Duration.ofSeconds(4));
    assertThat(valueOfKey()).isEqualTo("c");
    delayed.join().serve();
    cluster.settle();
    assertThat(valueOfKey()).isEqualTo("c");
    assertThat(cluster.entry(KEY).orElseThrow().version()).as("a, b, c, b, c").isEqualTo(5);
  }

  @Test
  void aValueThatAnOperatorWritesUnderTheSameLeaseStays() {
    Registration unused = register();
    cluster.member.put(KEY, "drained", leaseOfKey());
    cluster.settle();
    assertThat(valueOfKey()).isEqualTo("drained");
  }

  @Test
  void theLastOfManyValuesIsWrittenLast() {
    Registration registration = register();
    cluster.fallSilent();
    registration.update("b");
    registration.update("c");
    registration.update("d");
    cluster.speak();
    assertRegistered(registration);
    assertThat(valueOfKey()).isEqualTo("d");
  }

  @Test
  void updateDoesNotOverwriteAnotherClientsRegistration() {
    Registration first = register();
    Registration second = register();
    cluster.settle();
    first.update("b");
    assertThat(valueOfKey()).isEqualTo("a");
    second.close();
    assertRegistered(first);
    assertThat(valueOfKey()).isEqualTo("b");
  }

  @Test
  void theOlderOfTwoRegistrationsWritesOnlyAfterTheNewerIsClosed() {
    Registration older = register();
    long olderLease = leaseOfKey();
    Registration newer = register();
    newer.update("b");
    cluster.member.endLease(olderLease);
    cluster.pass(TTL);
    assertThat(valueOfKey()).isEqualTo("b");

    int writes = cluster.asked(Kind.COMMIT);
    cluster.member.delete(KEY);
    assertRegistered(newer);
    assertThat(cluster.asked(Kind.COMMIT)).isEqualTo(writes + 1);

    newer.close();
    assertRegistered(older);
    assertThat(valueOfKey()).isEqualTo("a");
  }

  private List<Registration> keepMany(int count) {
    List<Registration> all =
        IntStream.range(0, count)
            .mapToObj(
                i ->
                    Registration.startSoon(cluster.context, Bytes.of("k/" + i), Bytes.of("v"), TTL))
            .toList();
    cluster.settle();
    assertThat(all).allMatch(Registration::isRegistered);
    return all;
  }

  @Test
  void keptKeysAtRestSendOnlyRenewalsAndTheProbesOfOneStream() {
    List<Registration> all = keepMany(300);
    cluster.pass(Duration.ofSeconds(10));
    assertThat(cluster.network.streams("Watch")).hasSize(1);
    assertThat(cluster.network.probes.get()).isBetween(1, 5);
    assertThat(cluster.asked(Kind.READ)).isZero();
    assertThat(cluster.asked(Kind.WATCH)).isEqualTo(all.size());

    cluster.member.delete("k/7");
    cluster.settle();
    assertThat(cluster.entry("k/7")).isPresent();
    assertThat(cluster.asked(Kind.COMMIT)).isEqualTo(all.size() + 1);
  }

  @Test
  void eachKeyReturnsAfterTheSharedStreamWasReplaced() {
    List<Registration> all = keepMany(5);
    cluster.network.breakStreams();
    cluster.member.delete("k/1");
    cluster.member.put("elsewhere", "x");
    cluster.member.compact();
    cluster.member.delete("k/3");
    cluster.pass(Duration.ofSeconds(1));
    assertThat(cluster.queue("k/")).hasSameSizeAs(all);
    assertThat(cluster.watchCount()).isEqualTo(all.size());
  }

  @Test
  void aRefusedOrClosedWatchLeavesTheOthersOnTheirStream() {
    List<Registration> others = keepMany(2);
    cluster.refuse(Kind.WATCH);
    Registration refused = register();
    cluster.pass(Duration.ofSeconds(1));
    assertThat(cluster.asked(Kind.WATCH)).as("one for each key, and one retry").isEqualTo(4);
    cluster.member.delete(KEY);
    assertRegistered(refused);

    refused.close();
    cluster.settle();
    assertThat(cluster.watchCount()).isEqualTo(others.size());
    others.forEach(Registration::close);
    cluster.settle();
    assertThat(cluster.network.streams("Watch")).isEmpty();
  }

  @Test
  void aWatchThatIsClosedBeforeItIsCreatedIsCanceled() {
    List<Registration> others = keepMany(1);
    CompletableFuture<Request> delayed = new CompletableFuture<>();
    cluster.script(Kind.WATCH).add(delayed::complete);
    register().close();
    cluster.settle();
    delayed.join().serve();
    cluster.settle();
    assertThat(cluster.watchCount()).isEqualTo(others.size());
  }

  @Test
  void aRegistrationMayBeginBeforeTheCluster() {
    cluster.fallSilent();
    Registration registration =
        new ServiceRegistry(key -> cluster.context, Bytes.of("services/"))
            .registerSoon(new ServiceInstance("web", "1", "a"), TTL);
    assertThat(registration.isRegistered()).isFalse();
    registration.update("b");
    cluster.speak();
    assertRegistered(registration);
    assertThat(valueOfKey()).isEqualTo("b");
    cluster.member.delete(KEY);
    assertRegistered(registration);
    registration.close();
    assertThat(cluster.entry(KEY)).isEmpty();
  }

  @Test
  void rejectedRegistrationLogsOneWarning() {
    cluster.refuse(Kind.COMMIT);
    cluster.refuse(Kind.COMMIT);
    Registration registration =
        Registration.startSoon(cluster.context, Bytes.of("refused"), Bytes.of("a"), TTL);
    cluster.pass(Duration.ofSeconds(2));
    assertThat(registration.isRegistered()).isTrue();
    assertThat(RecordedLogs.lines(Level.WARN, "to write refused")).hasSize(1);
    assertThat(RecordedLogs.lines(Level.INFO, "to write refused")).hasSize(1);
  }

  @Test
  void aClosedRegistrationDoesNotComeBack() {
    Registration registration = register();
    registration.close();
    cluster.member.put(KEY, "somebody else's");
    cluster.member.delete(KEY);
    cluster.pass(Duration.ofMinutes(1));
    assertThat(cluster.entry(KEY)).isEmpty();
  }
}
