package io.leasehold.jepsen.client;

import java.util.List;

/** Chooses the member for the next request of a fault run's client. Not thread-safe. */
public final class MemberChoice {
  private final List<String> members;
  private int at;

  private MemberChoice(List<String> members, int first) {
    this.members = List.copyOf(members);
    this.at = Math.floorMod(first, members.size());
  }

  /** Always chooses the same member. */
  public static MemberChoice pinned(String member) {
    return new MemberChoice(List.of(member), 0);
  }

  /** Switches members after each failed operation, as most clients do. */
  public static MemberChoice movingOn(List<String> members, int first) {
    return new MemberChoice(members, first);
  }

  String next() {
    return members.get(at);
  }

  void failed() {
    at = (at + 1) % members.size();
  }
}
