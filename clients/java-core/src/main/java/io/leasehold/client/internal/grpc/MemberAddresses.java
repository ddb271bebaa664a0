package io.leasehold.client.internal.grpc;

import io.grpc.EquivalentAddressGroup;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Assigns the members behind a DNS name to numbered endpoints. An endpoint keeps its member while
 * the name has that member's address. Not thread-safe.
 */
final class MemberAddresses {
  /** The maximum number of members distinguished behind one name. */
  private static final int MEMBERS_MAX = 16;

  private final int first;

  /** The addresses of each member in the latest answer: one, or one of each IP family. */
  private List<List<EquivalentAddressGroup>> members = List.of();

  /** The member of each endpoint; empty while the name has too few members. */
  private final List<List<EquivalentAddressGroup>> assigned = new ArrayList<>();

  /** Gives endpoint 0 the member with this index, which wraps around. */
  MemberAddresses(int first) {
    this.first = first;
  }

  /** Takes an answer with at least one address. */
  void update(List<EquivalentAddressGroup> answer) {
    members = groupByMember(answer);
    Collections.rotate(members, -first);
    assigned.replaceAll(member -> members.contains(member) ? member : List.of());
    members.stream().filter(member -> !assigned.contains(member)).forEach(this::assign);
  }

  private void assign(List<EquivalentAddressGroup> member) {
    int free = assigned.indexOf(List.<EquivalentAddressGroup>of());
    if (free >= 0) {
      assigned.set(free, member);
    } else if (assigned.size() < MEMBERS_MAX) {
      assigned.add(member);
    }
  }

  /** Returns the number of endpoints, which never falls; 0 before the first answer. */
  int endpoints() {
    return assigned.size();
  }

  /** Returns the addresses of an endpoint. An endpoint without a member shares that of another. */
  List<EquivalentAddressGroup> of(int endpoint) {
    List<EquivalentAddressGroup> own = assigned.get(endpoint);
    return own.isEmpty() ? members.get(endpoint % members.size()) : own;
  }

  private static List<List<EquivalentAddressGroup>> groupByMember(
      List<EquivalentAddressGroup> answer) {
    // Name servers shuffle their answers.
    List<EquivalentAddressGroup> sorted = new ArrayList<>(answer);
    sorted.sort(Comparator.comparing(String::valueOf));
    List<List<EquivalentAddressGroup>> members = new ArrayList<>();
    int ipv4 = 0;
    int ipv6 = 0;
    for (EquivalentAddressGroup group : sorted) {
      int position = isIpv6(group) ? ipv6++ : ipv4++;
      if (position == members.size()) {
        members.add(new ArrayList<>());
      }
      members.get(position).add(group);
    }
    if (members.size() == 1) {
      // The answer has the IP family first that the host prefers.
      members.set(0, answer);
    }
    return members;
  }

  private static boolean isIpv6(EquivalentAddressGroup group) {
    return group.getAddresses().get(0) instanceof InetSocketAddress inet
        && inet.getAddress() instanceof Inet6Address;
  }
}
