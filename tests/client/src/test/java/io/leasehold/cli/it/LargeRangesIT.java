package io.leasehold.cli.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.api.etcdserverpb.RangeStreamResponse;
import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Etcdctl;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a member with a heap of 128 MiB returns ranges of 50 and 500 MB. */
@Tag("tools")
@Timeout(400)
final class LargeRangesIT {
  private static final int KEYS = 100;
  private static final int MANY_KEYS = 1000;
  private static final ByteString VALUE = ByteString.copyFromUtf8("0123456789".repeat(50_000));
  private static final RangeRequest ALL =
      RangeRequest.newBuilder()
          .setKey(ByteString.copyFromUtf8("k"))
          .setRangeEnd(ByteString.copyFromUtf8("l"))
          .build();

  @AutoClose private static LoopbackCluster cluster;
  private static MemberProcess member;

  @BeforeAll
  static void fill(@TempDir Path home) {
    cluster = LoopbackCluster.start(home, "128m", 1);
    member = cluster.member(0);
    put("k", KEYS);
  }

  private static void put(String prefix, int count) {
    for (int i = 0; i < count; i++) {
      member
          .keys()
          .put(
              PutRequest.newBuilder()
                  .setKey(ByteString.copyFromUtf8(prefix + (MANY_KEYS + i)))
                  .setValue(VALUE)
                  .build());
    }
  }

  @Test
  @Tag("long")
  void fourClientsAtOnceGetAllOfItWhileALockIsRenewed() throws Exception {
    Etcdctl.assumeInstalled();
    put("m", MANY_KEYS);
    try (LeaseClient client = LeaseClient.connect(cluster.endpoints());
        Hold hold =
            client.tryHold("held", Duration.ofSeconds(30), Duration.ofSeconds(5)).orElseThrow()) {
      CompletableFuture<Void> risk = hold.atRisk();
      String get = "etcdctl --endpoints $0 --command-timeout 5m get --prefix m | wc -c & ";
      assertThat(HostPrograms.run("sh", "-c", get.repeat(4) + "wait", cluster.endpoints()))
          .isEqualTo((MANY_KEYS * (VALUE.size() + 7) + "\n").repeat(4));
      assertThat(risk).isNotDone();
    }
    assertThat(member.logText()).doesNotContain("ERROR", "Exception");
  }

  @Test
  void aStreamsPartsAddUpToThePageOfOneRevision() {
    RangeRequest page = ALL.toBuilder().setLimit(60).build();
    // More than can run at once, so each that its client breaks off must make room.
    for (int i = 0; i < 8; i++) {
      assertThatThrownBy(() -> member.keys().withMaxInboundMessageSize(1000).range(page))
          .hasMessageContaining("exceeds");
    }
    RangeResponse whole = member.keys().withMaxInboundMessageSize(Integer.MAX_VALUE).range(page);
    assertThat(List.<Object>of(whole.getKvsCount(), whole.getCount(), whole.getMore()))
        .containsExactly(60, (long) KEYS, true);

    Iterator<RangeStreamResponse> parts = member.keys().rangeStream(page);
    RangeResponse.Builder merged = parts.next().getRangeResponse().toBuilder();
    assertThat(merged.hasHeader()).isFalse();
    member
        .keys()
        .put(PutRequest.newBuilder().setKey(whole.getKvs(59).getKey()).setValue(VALUE).build());
    parts.forEachRemaining(part -> merged.mergeFrom(part.getRangeResponse()));
    assertThat(merged.build().equals(whole)).isTrue();
  }

  @Test
  void anAnswerThatFitsDoesNotWaitBehindSlowReaders() throws Exception {
    try (Context.CancellableContext readers = Context.current().withCancellation()) {
      // All that one connection may have at once.
      for (int i = 0; i < 3; i++) {
        assertThat(readers.call(() -> member.keys().rangeStream(ALL)).hasNext()).isTrue();
      }
      assertThat(member.keys().range(ALL.toBuilder().setLimit(7).build()).getKvsCount())
          .isEqualTo(7);
      assertThat(member.logText()).doesNotContain("has not read");
    }
  }

  @Test
  void aLargeAnswerHasTheHeadersOfASmallOne() {
    Metadata.Key<String> incarnation =
        Metadata.Key.of("leasehold-history", Metadata.ASCII_STRING_MARSHALLER);
    Metadata asked = new Metadata();
    asked.put(incarnation, "any");
    AtomicReference<Metadata> answered = new AtomicReference<>();
    member
        .keys()
        .withInterceptors(
            MetadataUtils.newAttachHeadersInterceptor(asked),
            MetadataUtils.newCaptureMetadataInterceptor(answered, new AtomicReference<>()))
        .range(ALL.toBuilder().setLimit(7).build());
    assertThat(answered.get().get(incarnation)).isNotEmpty();
  }

  @Test
  void aLimitThatRemainsIsLoggedAndExplained() {
    assertThat(
            Tool.LEASECTL
                .run(cluster.endpoints(), "", List.of("get", "--prefix", "k", "--sort-by=MODIFY"))
                .err())
        .contains("too large", "--limit");
    Conditions.await(
        "a warning",
        Duration.ofSeconds(30),
        () -> member.logText().contains("refused a sorted range"));
  }
}
