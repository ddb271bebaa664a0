package io.leasehold.server.guard;

import static io.leasehold.core.Polling.await;
import static io.leasehold.server.fake.KeyCalls.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.leasehold.api.authpb.Permission;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.v1.LockRequests;
import io.leasehold.api.v1.LocksGrpc;
import io.leasehold.api.v1.RenewalsGrpc;
import io.leasehold.server.fake.KeepAliveClient;
import io.leasehold.server.fake.LeaseCalls;
import io.leasehold.server.fake.RenewBatchClient;
import io.leasehold.server.fake.TestCluster;
import io.leasehold.server.fake.Users;
import io.leasehold.server.fake.WatchClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests renewal streams with expired tokens, and the auditing of refusals. */
final class RenewalsByTokenTest {
  @TempDir private Path home;

  /** Tokens are good for a second here, which is the least that the setting takes. */
  @Test
  void expiredTokenStillOpensRenewalStreams() throws Exception {
    try (TestCluster cluster = TestCluster.startWith(List.of("--auth-token-ttl", "1"), "n1")) {
      Users users = new Users(cluster);
      users.add("ann", Permission.Type.READWRITE, "a/");
      users.enable();
      Channel ann = users.as("ann", "n1");
      long leaseId = LeaseCalls.grant(ann, 0, 60).getID();
      await().until(() -> isTokenRefused(ann));

      KeepAliveClient renewals = KeepAliveClient.open(ann);
      assertThat(renewals.renew(leaseId)).isEqualTo(60);
      // One with a deadline takes another way through the member.
      KeepAliveClient limited =
          KeepAliveClient.open(LeaseGrpc.newStub(ann).withDeadlineAfter(30, TimeUnit.SECONDS));
      assertThat(limited.renew(leaseId)).isEqualTo(60);
      RenewBatchClient batches = RenewBatchClient.open(RenewalsGrpc.newStub(ann));
      assertThat(batches.renew(leaseId).getTtlMillis()).isEqualTo(60_000);
      // A forged one opens nothing.
      KeepAliveClient forged = KeepAliveClient.open(users.withToken("forged", "n1"));
      forged.send(leaseId);
      assertThat(forged.end().getCode()).isEqualTo(Code.UNAUTHENTICATED);
    }
  }

  private static boolean isTokenRefused(Channel channel) {
    StatusRuntimeException refused =
        catchThrowableOfType(
            StatusRuntimeException.class,
            () -> LeaseCalls.timeToLive(LeaseGrpc.newBlockingStub(channel), 1));
    return refused != null && refused.getStatus().getCode() == Code.UNAUTHENTICATED;
  }

  @Test
  void unauthenticatedClientLearnsNothingFromAnEmptyBatch() throws Exception {
    try (TestCluster cluster = TestCluster.start("n1")) {
      new Users(cluster).enable();
      RenewBatchClient nobody = RenewBatchClient.open(RenewalsGrpc.newStub(cluster.channel("n1")));
      nobody.send();
      assertThat(nobody.end().getCode()).isEqualTo(Code.INVALID_ARGUMENT);
    }
  }

  @Test
  void eachLeaseThatMayNotBeRenewedHasALineInTheAuditLog() throws Exception {
    Path log = home.resolve("audit.log");
    try (TestCluster cluster =
        TestCluster.startWith(List.of("--audit-log", log.toString()), "n1")) {
      Users users = new Users(cluster);
      users.add("ann", Permission.Type.READWRITE, "a/");
      users.add("bob", Permission.Type.READWRITE, "b/");
      users.enable();
      Channel ann = users.as("ann", "n1");
      Channel bob = users.as("bob", "n1");
      long own = LeaseCalls.grant(ann, 0, 60).getID();
      for (long leaseId = 0xb0; leaseId < 0xb4; leaseId++) {
        LeaseCalls.grant(bob, leaseId, 60);
      }

      KeepAliveClient first = KeepAliveClient.open(ann);
      first.send(0xb0);
      assertThat(first.end().getCode()).isEqualTo(Code.PERMISSION_DENIED);
      awaitOneLine(log, "LeaseKeepAlive", "ID=b0");
      KeepAliveClient limited =
          KeepAliveClient.open(LeaseGrpc.newStub(ann).withDeadlineAfter(30, TimeUnit.SECONDS));
      limited.send(0xb1);
      assertThat(limited.end().getCode()).isEqualTo(Code.PERMISSION_DENIED);
      awaitOneLine(log, "LeaseKeepAlive", "ID=b1");
      KeepAliveClient used = KeepAliveClient.open(ann);
      assertThat(used.renew(own)).isEqualTo(60);
      assertThat(used.renew(0xb2)).isZero();
      awaitOneLine(log, "LeaseKeepAlive", "ID=b2");
      RenewBatchClient batches = RenewBatchClient.open(RenewalsGrpc.newStub(ann));
      assertThat(batches.renewUntilDecided(own, 0xb3).getNotFoundList()).containsExactly(0xb3L);
      awaitOneLine(log, "LeaseKeepAlive", "ID=b3");
    }
  }

  /** A watch is refused by a message, while its call goes on. */
  @Test
  void aRefusedWatchHasALineInTheAuditLog() throws Exception {
    Path log = home.resolve("audit.log");
    try (TestCluster cluster =
        TestCluster.startWith(List.of("--audit-log", log.toString()), "n1")) {
      Users users = new Users(cluster);
      users.add("ann", Permission.Type.READWRITE, "a/");
      users.enable();
      WatchClient watch = WatchClient.open(users.as("ann", "n1"));
      assertThat(watch.created(WatchClient.folder("b c/", 0)).getCanceled()).isTrue();
      awaitOneLine(log, "Watch", "key=b\\\\x20c/ range_end=b\\\\x20c0");

      LockRequests.Builder batch = LockRequests.newBuilder();
      batch
          .addRequestsBuilder()
          .getReleaseBuilder()
          .setKey(ByteString.copyFromUtf8("b/1"))
          .setToken(1);
      assertThat(
              LocksGrpc.newBlockingStub(users.as("ann", "n1"))
                  .batch(batch.build())
                  .getResponsesCount())
          .isOne();
      await().until(() -> Files.readString(log).contains("\"Release\",\"what\":\"key=b/1"));
      assertThat(watch.created(WatchClient.folder("a/", 0)).getCanceled()).isFalse();
      users.forbid("ann", "a/");
      KVGrpc.newBlockingStub(users.adminChannel()).put(putRequest("a/x").build());
      assertThat(watch.next().getCanceled()).isTrue();
      awaitOneLine(log, "Watch", "key=a/ range_end=a0");
    }
  }

  private static void awaitOneLine(Path log, String request, String what) throws IOException {
    await().until(() -> !refusals(log, what).isEmpty());
    assertThat(refusals(log, what))
        .singleElement()
        .asString()
        .contains("\"user\":\"ann\"", "\"request\":\"" + request + "\"", "PERMISSION_DENIED");
  }

  private static List<String> refusals(Path log, String what) throws IOException {
    return Files.readAllLines(log).stream()
        .filter(line -> line.contains("\"" + what + "\"") && line.contains("DENIED"))
        .toList();
  }
}
