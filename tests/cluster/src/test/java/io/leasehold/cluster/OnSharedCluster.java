package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseRevokeRequest;
import io.leasehold.api.etcdserverpb.LeaseRevokeResponse;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs a suite of tests against a cluster that other suites use too. Each test has its own key
 * prefix and leaves no lease behind; nothing else writes while it runs.
 */
@Timeout(180)
abstract class OnSharedCluster {
  /** How long a watcher that requested progress notifications is idle before it gets one. */
  static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);

  static final long TTL_SECONDS = 600;
  private static final long ANSWER_SECONDS_MAX = 10;

  @RegisterExtension
  static final SharedCluster SHARED =
      new SharedCluster("--watch-progress-notify-interval", PROGRESS_INTERVAL.toMillis() + "ms");

  static LoopbackCluster cluster;
  private static int tests;

  final String prefix = "test" + ++tests + "/";

  /** The member that the test goes through: see {@link ThroughLeaderAndFollower}. */
  MemberProcess member;

  @BeforeAll
  static void useSharedCluster() {
    cluster = SHARED.get();
  }

  /** Whatever a test did, members agree on the outcome. */
  @AfterEach
  void leasesEndAndStatesAreEqual() {
    cluster.assertAllRun();
    List<Future<LeaseRevokeResponse>> revokes =
        LoopbackCluster.leaseIds(cluster.leader()).stream()
            .map(lease -> revokeLater(cluster.member(0), lease))
            .toList();
    revokes.forEach(OnSharedCluster::assertEndedByNow);
    assertThat(cluster.awaitEqualStates(Duration.ofSeconds(30))).isNotNull();
  }

  private static void assertEndedByNow(Future<LeaseRevokeResponse> revoke) {
    try {
      assertThat(answerOf(revoke).hasHeader()).isTrue();
    } catch (StatusRuntimeException e) {
      // It may have expired since it was listed.
      assertThat(e.getStatus().getCode()).isEqualTo(Code.NOT_FOUND);
    }
  }

  /** Returns a member other than the one that the test goes through. */
  final MemberProcess anotherMember() {
    return cluster.othersThan(member).get(0);
  }

  /** Grants a lease that outlives the test. */
  final long grant() {
    return LoopbackCluster.grant(member, TTL_SECONDS);
  }

  final String key(String name) {
    return prefix + name;
  }

  static Future<LeaseRevokeResponse> revokeLater(MemberProcess through, long lease) {
    return LeaseGrpc.newFutureStub(through.channel())
        .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
  }

  /** Waits for the answer to a call, or throws what it was refused with. */
  static <T> T answerOf(Future<T> call) {
    try {
      return call.get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof StatusRuntimeException refused) {
        throw refused;
      }
      throw new AssertionError(e);
    } catch (TimeoutException e) {
      throw new AssertionError("no answer within " + ANSWER_SECONDS_MAX + " s", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  static void assertRefused(ThrowingCallable call, Code code, String text) {
    StatusRuntimeException refused = catchThrowableOfType(StatusRuntimeException.class, call);
    assertThat(refused).isNotNull();
    assertThat(refused.getStatus().getCode()).isEqualTo(code);
    assertThat(refused.getStatus().getDescription()).isEqualTo(text);
  }
}
