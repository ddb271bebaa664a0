package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.sim.Request.Kind;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests keys with a TTL against a fake cluster. */
@Timeout(60)
final class ExpiringKeysTest {
  private static final Duration DAY = Duration.ofDays(1);

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster();
  private final KeyValue keys = cluster.context.keys();

  private long leaseOf(String key) {
    return cluster.entry(key).orElseThrow().leaseId();
  }

  @Test
  void aKeyOutlastsItsClientAndExpiresAfterItsRoundedTtl() {
    long revision = keys.put("k", "v", Duration.ofMillis(4_001));
    assertThat(cluster.entry("k")).map(KeyEntry::modRevision).contains(revision);
    cluster.client.close();
    cluster.pause(Duration.ofMillis(4_999));
    assertThat(cluster.entry("k")).isPresent();
    cluster.pause(Duration.ofMillis(1));
    assertThat(cluster.entry("k")).isEmpty();
    assertThat(cluster.asked(Kind.RENEW)).isZero();
  }

  @Test
  void refreshingAKeyLeavesOneLeaseAndMakesNoLock() {
    IntStream.range(0, 10).forEach(i -> keys.put("online/42", "", DAY));
    assertThat(cluster.member.leaseCount()).isOne();
    assertThat(LockHolders.list(keys, "")).isEmpty();
  }

  @Test
  void aLeaseOfTheUserOrWithAnotherKeyIsNotRevoked() {
    long own = cluster.member.grant(600);
    keys.put("k", "v", own);
    keys.put("k", "v", DAY);
    assertThat(cluster.hasLease(own)).isTrue();

    keys.put("companion", "v", leaseOf("k"));
    keys.put("k", "v", DAY);
    assertThat(cluster.entry("companion")).isPresent();
  }

  @Test
  void aFailedCleanUpDoesNotFailThePut() {
    keys.put("k", "old", DAY);
    cluster.refuse(Kind.REVOKE);
    keys.put("k", "new", DAY);
    assertThat(keys.get("k")).contains("new");
    assertThat(cluster.member.leaseCount()).isEqualTo(2);
  }

  @Test
  void aRefusedPutRevokesItsLease() {
    cluster.refuse(Kind.COMMIT);
    assertThatThrownBy(() -> keys.put("k", "v", DAY)).isInstanceOf(RefusedException.class);
    assertThat(cluster.member.leaseCount()).isZero();
  }

  @Test
  void aPutWhoseAnswerIsLostIsNotRepeatedAndKeepsItsLease() {
    cluster.loseAnswer(Kind.COMMIT);
    assertThatThrownBy(() -> keys.put("k", "v", DAY)).isInstanceOf(OutcomeUnknownException.class);
    assertThat(cluster.asked(Kind.COMMIT)).isOne();
    assertThat(cluster.entry("k")).isPresent();
  }

  @Test
  void aGrantWhoseAnswerIsLostIsReplaced() {
    cluster.loseAnswer(Kind.GRANT);
    keys.put("k", "v", DAY);
    assertThat(cluster.entry("k")).isPresent();
    assertThat(cluster.member.leaseCount()).isOne();
  }

  @Test
  void aLeaseThatExpiresBeforeThePutIsReplacedTwiceAtMost() {
    Duration ttl = Duration.ofSeconds(2);
    cluster.before(Kind.COMMIT, () -> cluster.pause(ttl));
    keys.put("k", "v", ttl);
    assertThat(cluster.entry("k")).isPresent();

    IntStream.range(0, 3).forEach(i -> cluster.before(Kind.COMMIT, () -> cluster.pause(ttl)));
    assertThatThrownBy(() -> keys.put("late", "v", ttl)).isInstanceOf(LeaseNotFoundException.class);
    assertThat(cluster.entry("late")).isEmpty();
  }

  @Test
  void aTtlOfZeroAndAKeptKeyAreRefused() {
    assertThatThrownBy(() -> keys.put("k", "v", Duration.ZERO))
        .isInstanceOf(IllegalArgumentException.class);
    Registration unused = Registration.start(cluster.context, Bytes.of("k"), Bytes.of("v"), DAY);
    assertThatThrownBy(() -> keys.put("k", "v", DAY)).hasMessageContaining("Registration.update");
    assertThat(cluster.member.leaseCount()).isOne();
  }
}
