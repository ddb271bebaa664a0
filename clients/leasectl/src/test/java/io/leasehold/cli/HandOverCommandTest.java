package io.leasehold.cli;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.leasehold.api.v1.HandOverRequest;
import io.leasehold.api.v1.HandOverResponse;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.api.v1.LocksGrpc;
import io.leasehold.api.v1.PartitionSet;
import io.leasehold.api.v1.PartitionsResponse;
import io.leasehold.api.v1.PendingHandOver;
import io.leasehold.cli.start.StubMember;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests {@code hand-over} and {@code partitions} against scripted responses. */
@Timeout(60)
final class HandOverCommandTest {
  @AutoClose private final StubMember member = new StubMember();
  private final List<HandOverRequest> requests = new CopyOnWriteArrayList<>();

  private CommandResult run(String line) throws InterruptedException {
    return CommandResult.at(member.endpoint(), line.split(" ", -1));
  }

  @Test
  void onlyARequestWithATokenIsRepeated() throws Exception {
    member.on(
        LocksGrpc.getHandOverMethod(),
        request -> {
          requests.add(request);
          if (requests.size() < 3) {
            throw Status.UNAVAILABLE.asRuntimeException();
          }
          return HandOverResponse.getDefaultInstance();
        });
    assertThat(run("hand-over job").err()).contains("may or may not have taken effect");
    assertThat(run("hand-over job --token 0").code()).isEqualTo(128);
    assertThat(run("hand-over job --token 7").err()).contains("the holder cannot be told");
    assertThat(requests).extracting(HandOverRequest::getToken).containsExactly(0L, 7L, 7L);
  }

  @Test
  void aDeadlineListsTheLocksOfTheLease() throws Exception {
    member.on(
        LocksGrpc.getHandOverMethod(),
        request ->
            HandOverResponse.newBuilder()
                .setIsTold(true)
                .setToken(7)
                .setLease(0xa)
                .setSteppedBack(2)
                .setHandOver(
                    PendingHandOver.newBuilder()
                        .setMillis(1_800_000_002_345L)
                        .setWithinMillis(10_000))
                .addAllLeaseKeys(List.of(copyFromUtf8("job/a"), copyFromUtf8("\u001b[2J/a")))
                .build());
    assertThat(run("hand-over job --within 0").code()).isEqualTo(128);
    assertThat(run("hand-over job --within 30s --to web-2").out())
        .startsWith(
            "Asked the holder of job (token 7, lease 000000000000000a) to hand over to web-2.\n")
        .contains("2 waiters stepped back.\nUnless it releases by ", ":12.345, its lease is")
        .endsWith("with all its locks and keys:\n  job/a\n  \\u001b[2J/a\n");
  }

  @Test
  void aMemberThatLacksACallIsNotTakenForEtcd() throws Exception {
    assertThat(run("hand-over job").err()).contains("Locks/HandOver").doesNotContain("etcd");
  }

  @Test
  void partitionsAreShownAsRanges() throws Exception {
    PartitionSet.Builder set = PartitionSet.newBuilder().setName("orders").setCount(8);
    set.addInstancesBuilder().setName("a").setCount(8).addAllHeld(List.of(0, 1, 2, 4, 6, 7));
    set.addInstancesBuilder().setName("odd").setCount(9);
    set.addMovesBuilder().setFrom("a").setTo("b").addPartitions(7);
    set.addMovesBuilder().setTo("c").setIsReserved(true).addPartitions(3).addPartitions(5);
    member.on(
        InsightGrpc.getPartitionsMethod(),
        request -> PartitionsResponse.newBuilder().addSets(set).build());
    assertThat(run("partitions orders").out().replaceAll(" +", " "))
        .contains(
            "| 6 | 0-2, 4, 6-7 |",
            "| odd | refused: expects 9 partitions |",
            "| moving | a | b | 1 | 7 |",
            "| reserved | | c | 2 | 3, 5 |");
  }
}
