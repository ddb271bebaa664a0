package io.leasehold.client.internal.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.EquivalentAddressGroup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class MemberResolverTest {
  private static List<EquivalentAddressGroup> groups(String... literals)
      throws UnknownHostException {
    List<EquivalentAddressGroup> groups = new ArrayList<>();
    for (String literal : literals) {
      groups.add(
          new EquivalentAddressGroup(new InetSocketAddress(InetAddress.getByName(literal), 2379)));
    }
    return groups;
  }

  @Test
  void eachAddressIsAMemberWhateverTheOrderOfTheAnswer() throws Exception {
    List<EquivalentAddressGroup> all = groups("192.0.2.1", "192.0.2.2", "192.0.2.3");
    List<EquivalentAddressGroup> shuffled = new ArrayList<>(all);
    Collections.reverse(shuffled);
    assertThat(MemberResolver.members(all)).isEqualTo(3);
    Set<EquivalentAddressGroup> seen = new HashSet<>();
    for (int number = 7; number < 10; number++) {
      List<EquivalentAddressGroup> member = MemberResolver.member(all, number);
      assertThat(member).hasSize(1).isEqualTo(MemberResolver.member(shuffled, number));
      seen.addAll(member);
    }
    assertThat(seen).containsExactlyInAnyOrderElementsOf(all);
  }

  @Test
  void aMemberMayHaveAnAddressOfEachFamily() throws Exception {
    List<EquivalentAddressGroup> localhost = groups("127.0.0.1", "::1");
    assertThat(MemberResolver.members(localhost)).isEqualTo(1);
    assertThat(MemberResolver.member(localhost, 5)).isEqualTo(localhost);

    List<EquivalentAddressGroup> both =
        groups("192.0.2.1", "2001:db8::1", "192.0.2.2", "2001:db8::2");
    assertThat(MemberResolver.members(both)).isEqualTo(2);
    assertThat(MemberResolver.member(both, 0)).containsExactlyInAnyOrder(both.get(0), both.get(1));
    assertThat(MemberResolver.member(both, 1)).containsExactlyInAnyOrder(both.get(2), both.get(3));
  }

  @Test
  void proxiedAddressesAreLeftToTheProxy() {
    List<EquivalentAddressGroup> unresolved =
        List.of(
            new EquivalentAddressGroup(InetSocketAddress.createUnresolved("a", 1)),
            new EquivalentAddressGroup(InetSocketAddress.createUnresolved("b", 1)));
    assertThat(MemberResolver.members(unresolved)).isEqualTo(1);
    assertThat(MemberResolver.member(unresolved, 1)).isEqualTo(unresolved);
  }

  @Test
  void theTargetIsAUriThatHoldsTheAddress() throws Exception {
    for (String address : List.of("host:1", "[::1]:2379", "[fe80::1%eth0]:2379")) {
      assertThat(new URI(MemberResolver.target(address)).getPath()).isEqualTo("/" + address);
    }
  }
}
