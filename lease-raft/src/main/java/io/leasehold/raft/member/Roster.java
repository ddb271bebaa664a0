package io.leasehold.raft.member;

import io.leasehold.core.member.Membership;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.directory.ClusterIdentity;
import io.leasehold.raft.directory.MemberIdentity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Looks up cluster members by name, ID or Raft address.
 *
 * <p>The member list comes from the applied state or, until that has one, from this member's
 * identity. Any thread; never blocks.
 */
public final class Roster {
  /** The lookup tables for one member list. */
  private record Index(
      List<Membership> all,
      List<Membership> present,
      Map<String, Membership> byName,
      Map<PeerAddress, Membership> byRaftAddress,
      Map<Long, Membership> byId) {

    static Index of(List<Membership> all) {
      List<Membership> present = all.stream().filter(Membership::isPresent).toList();
      Map<String, Membership> byName = new HashMap<>();
      Map<PeerAddress, Membership> byRaftAddress = new HashMap<>();
      Map<Long, Membership> byId = new HashMap<>();
      all.forEach(member -> byId.put(member.id(), member));
      for (Membership member : present) {
        byRaftAddress.put(PeerAddress.parse(member.raftAddress()), member);
        if (!member.name().isEmpty()) {
          byName.put(member.name(), member);
        }
      }
      return new Index(all, present, byName, byRaftAddress, byId);
    }
  }

  private final MemberIdentity own;
  private final long ownId;
  private final Supplier<List<Membership>> recorded;
  private final Index first;
  private volatile Index latest;

  /**
   * Creates the roster of one member.
   *
   * @param addresses the configured member addresses, by name
   * @param recorded returns the members in the applied state, the same list until it changes; empty
   *     if there are none
   */
  public Roster(
      MemberIdentity own, Map<String, PeerAddress> addresses, Supplier<List<Membership>> recorded) {
    this.own = own;
    this.ownId = own.id();
    this.recorded = recorded;
    this.first =
        Index.of(
            own.members().isEmpty() ? initialMembers(own.cluster(), addresses) : own.members());
    this.latest = first;
  }

  private static List<Membership> initialMembers(
      ClusterIdentity cluster, Map<String, PeerAddress> addresses) {
    List<Membership> initialMembers = new ArrayList<>();
    cluster
        .raftAddresses()
        .forEach(
            (name, raftAddress) ->
                initialMembers.add(
                    Membership.ofInitialMember(
                        cluster.memberId(name),
                        name,
                        raftAddress.toString(),
                        addresses.getOrDefault(name, raftAddress).url())));
    return initialMembers;
  }

  /** Returns the ID of {@link #own}, without computing its hash again. */
  public long ownId() {
    return ownId;
  }

  @SuppressWarnings("ReferenceEquality") // The list stays the same object until it changes.
  private Index index() {
    List<Membership> now = recorded.get();
    if (now.isEmpty()) {
      return first;
    }
    Index known = latest;
    if (known.all() != now) {
      known = Index.of(now);
      latest = known;
    }
    return known;
  }

  /** Returns the identity of this member. */
  public MemberIdentity own() {
    return own;
  }

  /**
   * Returns whether the applied state lists the members; until then they come from the identity.
   */
  public boolean isRecorded() {
    return !recorded.get().isEmpty();
  }

  /** Returns the members, in order of IDs once they are on record. */
  public List<Membership> present() {
    return index().present();
  }

  /** Returns how many members the cluster has, or has had. */
  int everMembers() {
    return index().all().size();
  }

  /** Returns the member of that name; null if there is none. */
  public @Nullable Membership named(String name) {
    return index().byName().get(name);
  }

  /** Returns the member with that Raft address; null if there is none. */
  public @Nullable Membership at(PeerAddress raftAddress) {
    return index().byRaftAddress().get(raftAddress);
  }

  /** Returns the member with that ID, also one that was removed; null if there never was one. */
  public @Nullable Membership withId(long memberId) {
    return index().byId().get(memberId);
  }

  /** Returns whether a member was permanently removed from the cluster. */
  public boolean wasRemoved(long memberId) {
    Membership member = withId(memberId);
    return member != null && !member.isPresent();
  }

  /** As {@link #wasRemoved(long)}, by the Raft address. */
  boolean wasRemoved(PeerAddress raftAddress) {
    String address = raftAddress.toString();
    return index().all().stream()
        .anyMatch(member -> !member.isPresent() && member.raftAddress().equals(address));
  }

  /**
   * Returns a member's ID from its declared identity.
   *
   * @param addedId the ID assigned when it was added; 0 for an initial member
   * @return 0 if it is neither an added nor an initial member
   */
  public long idOf(String name, long addedId) {
    boolean isInitialMember = addedId == 0 && own.cluster().raftAddresses().containsKey(name);
    return isInitialMember ? own.cluster().memberId(name) : addedId;
  }

  /** As {@link #idOf(String, long)}, for the Raft address; null if there is none. */
  public @Nullable PeerAddress raftAddressOf(String name, long addedId) {
    return addedId == 0
        ? own.cluster().raftAddresses().get(name)
        : ClusterIdentity.raftAddressOf(addedId);
  }

  /** Returns a member's name, or its Raft address when it has none. */
  public String nameOf(PeerAddress raftAddress) {
    if (raftAddress.equals(own.raftAddress())) {
      return own.name();
    }
    Membership member = at(raftAddress);
    return member == null || member.name().isEmpty() ? raftAddress.toString() : member.name();
  }

  /**
   * Returns the address that Raft has for a member, by what {@link #nameOf} returned for it.
   *
   * @throws IllegalArgumentException if there is no member of that name
   */
  public PeerAddress raftAddressOf(String name) {
    // Until it has caught up, a member may find another under its name that was removed since.
    if (name.equals(own.name())) {
      return own.raftAddress();
    }
    Membership member = named(name);
    if (member != null) {
      return PeerAddress.parse(member.raftAddress());
    }
    if (name.indexOf(':') < 0) {
      throw new IllegalArgumentException("no member is named " + name);
    }
    return PeerAddress.parse(name);
  }

  /** Returns the ID of the member of that name; 0 if there is none. */
  public long idOf(String name) {
    if (name.equals(own.name())) {
      return own.id();
    }
    Membership member = named(name);
    return member == null ? 0 : member.id();
  }
}
