package io.leasehold.client.internal.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.EquivalentAddressGroup;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.leasehold.client.sim.VirtualOwner;
import io.leasehold.client.sim.VirtualTime;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class NameLookupTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final String A = "192.0.2.1";
  private static final String B = "192.0.2.2";
  private static final String C = "192.0.2.3";
  private static final String D = "192.0.2.4";

  private final VirtualTime time = new VirtualTime();
  private final Queue<Runnable> queries = new ArrayDeque<>();
  private StatusOr<List<EquivalentAddressGroup>> answer;
  private int endpoints;
  private int notifications;
  private final NameLookup lookup =
      new NameLookup(time, new VirtualOwner(time, Runnable::run), 7, count -> endpoints = count);

  NameLookupTest() {
    lookup.subscribe(() -> notifications++, new NameLookup.Source(queries::add, () -> answer));
  }

  private static List<EquivalentAddressGroup> groups(String... literals) {
    return Stream.of(literals)
        .map(ip -> new EquivalentAddressGroup(new InetSocketAddress(ip, 2379)))
        .toList();
  }

  private void resolveTo(String... literals) {
    lookUp(StatusOr.fromValue(groups(literals)));
  }

  private void lookUp(StatusOr<List<EquivalentAddressGroup>> result) {
    answer = result;
    lookup.refresh();
    time.pass(SECOND, () -> {});
    queries.remove().run();
  }

  private List<EquivalentAddressGroup> assigned() {
    return IntStream.range(0, endpoints)
        .boxed()
        .flatMap(i -> lookup.result(i).getValue().stream())
        .toList();
  }

  @Test
  void eachAddressIsAMemberWhateverTheOrderOfTheAnswer() {
    resolveTo(C, B, A);
    assertThat(assigned()).isEqualTo(groups(B, C, A));
    resolveTo(A, B, C);
    assertThat(assigned()).isEqualTo(groups(B, C, A));
  }

  @Test
  void aRolloutChangesOnlyTheEndpointOfTheReplacedMember() {
    resolveTo(A, B, C);
    resolveTo(A, C);
    assertThat(assigned()).isEqualTo(groups(C, C, A));
    resolveTo(A, C, D);
    assertThat(assigned()).isEqualTo(groups(D, C, A));
    assertThat(notifications).isEqualTo(3);
  }

  @Test
  void aMemberMayHaveAnAddressOfEachFamily() {
    resolveTo("::1", "127.0.0.1");
    assertThat(endpoints).isOne();
    assertThat(assigned()).isEqualTo(groups("::1", "127.0.0.1"));
    resolveTo(A, "2001:db8::1", B, "2001:db8::2");
    assertThat(endpoints).isEqualTo(2);
    assertThat(assigned()).isEqualTo(groups(B, "2001:db8::2", A, "2001:db8::1"));
  }

  @Test
  void proxiedAddressesAreLeftToTheProxy() {
    var unresolved =
        List.of(new EquivalentAddressGroup(InetSocketAddress.createUnresolved("a", 1)));
    lookUp(StatusOr.fromValue(unresolved));
    assertThat(assigned()).isEqualTo(unresolved);
  }

  @Test
  void aFailedLookupIsReportedOnlyWhileNoAddressIsKnown() {
    lookUp(StatusOr.fromStatus(Status.UNAVAILABLE));
    assertThat(lookup.result(0).getStatus()).isEqualTo(Status.UNAVAILABLE);
    resolveTo(A);
    lookUp(StatusOr.fromStatus(Status.UNAVAILABLE));
    assertThat(assigned()).isEqualTo(groups(A));
  }

  @Test
  void aSlowLookupIsNotRepeatedAndItsAnswerCounts() {
    resolveTo(A);
    for (int second = 0; second < 60; second++) {
      lookup.refresh();
      time.pass(SECOND, () -> {});
    }
    assertThat(queries).hasSize(1);
    assertThat(assigned()).isEqualTo(groups(A));
    resolveTo(B);
    assertThat(assigned()).isEqualTo(groups(B));
  }

  @Test
  void failuresCauseOneLookupASecondAndRequestsNone() {
    resolveTo(A);
    assertThat(lookupsInTenSeconds(lookup::refreshIfOld)).isZero();
    assertThat(lookupsInTenSeconds(lookup::refresh)).isBetween(10, 11);
  }

  private int lookupsInTenSeconds(Runnable event) {
    int before = notifications;
    for (int step = 0; step < 1000; step++) {
      event.run();
      time.pass(Duration.ofMillis(10), () -> {});
      Optional.ofNullable(queries.poll()).ifPresent(Runnable::run);
    }
    return notifications - before;
  }

  @Test
  void theTargetIsAUriThatHoldsTheAddress() throws Exception {
    for (String address : List.of("host:1", "[::1]:2379", "[fe80::1%eth0]:2379")) {
      assertThat(new URI(MemberResolver.target(address)).getPath()).isEqualTo("/" + address);
    }
  }
}
