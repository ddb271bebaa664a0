package io.leasehold.core.state;

import io.leasehold.core.command.Command;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.member.MemberChange;
import io.leasehold.core.member.MemberRefusal;
import io.leasehold.core.member.Membership;
import io.leasehold.core.member.Membership.Role;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Applies membership changes to the replicated state, and records the addresses that members
 * register.
 *
 * <p>Until the initial members are recorded, which needs cluster version 2, any name may register.
 * Confined to the apply thread.
 */
final class MemberTable {
  private final StateStore store;
  private final TreeMap<String, MemberRecord> records = new TreeMap<>();
  private final TreeMap<Long, Membership> memberships = new TreeMap<>();
  private List<MemberRecord> recordList = List.of();
  private List<Membership> membershipList = List.of();
  private long hash;

  MemberTable(StateStore store) {
    this.store = store;
  }

  /** Reloads the state. */
  void reload() {
    records.clear();
    memberships.clear();
    hash = 0;
    store.forEachMember(
        record -> {
          records.put(record.name(), record);
          hash += RecordHash.of(record);
        });
    store.forEachMembership(
        membership -> {
          memberships.put(membership.id(), membership);
          hash += RecordHash.of(membership);
        });
    list();
  }

  /** Returns the sum of the hashes of all records. */
  long hash() {
    return hash;
  }

  @Nullable MemberRecord record(String name) {
    return records.get(name);
  }

  /** Returns what members have registered, in order of names: the same list until it changes. */
  List<MemberRecord> records() {
    return recordList;
  }

  /** Returns the memberships, in order of IDs: the same list until it changes. */
  List<Membership> memberships() {
    return membershipList;
  }

  /** Returns whether a member was removed from the cluster. */
  boolean wasRemoved(long memberId) {
    Membership membership = memberships.get(memberId);
    return membership != null && !membership.isPresent();
  }

  Outcome register(Command.RegisterMember register) {
    Membership named = memberships.isEmpty() ? null : registering(register);
    if (named == null && !memberships.isEmpty()) {
      return refused(MemberRefusal.NOT_FOUND, register.memberId());
    }
    if (named != null && !isFreeFor(named, register.name())) {
      return refused(MemberRefusal.NAME_TAKEN, named.id());
    }
    MemberRecord known = records.get(register.name());
    if (known != null && !known.identity().equals(register.identity()) && !register.replace()) {
      return new Outcome.MemberConflict(register.name(), known.identity());
    }
    if (named != null && named.name().isEmpty()) {
      put(named.withName(register.name()));
    }
    put(
        new MemberRecord(
            register.name(), register.identity(), register.clientUrls(), register.peerUrl()));
    list();
    return new Outcome.MemberRegistered(register.name());
  }

  /** Returns the member that registers; null if it does not belong to the cluster. */
  private @Nullable Membership registering(Command.RegisterMember register) {
    return register.memberId() == 0 ? named(register.name()) : present(register.memberId());
  }

  /** Returns whether a member may use a name: its own, or an unused one on its first start. */
  private boolean isFreeFor(Membership member, String name) {
    return member.name().isEmpty() ? named(name) == null : member.name().equals(name);
  }

  Outcome change(MemberChange change) {
    Outcome outcome =
        switch (change.type()) {
          case BOOTSTRAP -> found((MemberChange.Bootstrap) change);
          case ADD -> add((MemberChange.Add) change);
          case PROMOTE -> promote(((MemberChange.Promote) change).id());
          case UPDATE -> update((MemberChange.Update) change);
          case REMOVE -> remove(((MemberChange.Remove) change).id());
          case JOINED -> joined(((MemberChange.Joined) change).id());
          case LEFT -> left(((MemberChange.Left) change).id());
        };
    list();
    return outcome;
  }

  private Outcome found(MemberChange.Bootstrap found) {
    if (memberships.isEmpty()) {
      found.members().forEach(this::put);
    }
    return new Outcome.MemberChanged(0);
  }

  private Outcome add(MemberChange.Add add) {
    Membership same = memberships.get(add.id());
    if (same != null) {
      return same.isPresent() && same.peerUrl().equals(add.peerUrl())
          ? new Outcome.MemberChanged(same.id())
          : refused(MemberRefusal.ID_TAKEN, same.id());
    }
    Membership there = reachedAt(add.peerUrl());
    if (there != null) {
      // The command that replaces a member is run again, maybe after it was complete.
      return add.replacedId() != 0 && there.replacedId() == add.replacedId()
          ? new Outcome.MemberChanged(there.id())
          : refused(MemberRefusal.URL_TAKEN, there.id());
    }
    if (add.replacedId() != 0) {
      MemberRefusal why = objectionToReplace(add.replacedId());
      if (why != null) {
        return refused(why, add.replacedId());
      }
    }
    put(
        new Membership(
            add.id(),
            "",
            add.raftAddress(),
            add.peerUrl(),
            add.isLearner() ? Role.LEARNER : Role.JOINING,
            add.replacedId()));
    return new Outcome.MemberChanged(add.id());
  }

  private @Nullable MemberRefusal objectionToReplace(long memberId) {
    Membership replaced = present(memberId);
    if (replaced == null) {
      return MemberRefusal.NOT_FOUND;
    }
    if (replaced.role() != Role.VOTER) {
      return MemberRefusal.NOT_A_VOTER;
    }
    return memberships.values().stream().anyMatch(other -> other.replacedId() == memberId)
        ? MemberRefusal.BEING_REPLACED
        : null;
  }

  private Outcome promote(long memberId) {
    Membership member = present(memberId);
    if (member == null || member.role() == Role.LEAVING) {
      return refused(MemberRefusal.NOT_FOUND, memberId);
    }
    if (!member.isLearner()) {
      return refused(MemberRefusal.NOT_A_LEARNER, memberId);
    }
    put(member.withRole(Role.JOINING));
    return new Outcome.MemberChanged(memberId);
  }

  private Outcome update(MemberChange.Update update) {
    Membership member = present(update.id());
    if (member == null) {
      return refused(MemberRefusal.NOT_FOUND, update.id());
    }
    Membership there = reachedAt(update.peerUrl());
    if (there != null && there.id() != member.id()) {
      return refused(MemberRefusal.URL_TAKEN, there.id());
    }
    put(member.withPeerUrl(update.peerUrl()));
    MemberRecord known = records.get(member.name());
    if (known != null) {
      put(new MemberRecord(known.name(), known.identity(), known.clientUrls(), update.peerUrl()));
    }
    return new Outcome.MemberChanged(member.id());
  }

  private Outcome remove(long memberId) {
    Membership member = present(memberId);
    if (member == null) {
      return refused(MemberRefusal.NOT_FOUND, memberId);
    }
    boolean hasOtherVoters =
        memberships.values().stream()
            .anyMatch(other -> other.role() == Role.VOTER && other.id() != memberId);
    if (member.role() == Role.VOTER && !hasOtherVoters) {
      return refused(MemberRefusal.LAST_VOTER, memberId);
    }
    put(member.withRole(Role.LEAVING));
    return new Outcome.MemberChanged(memberId);
  }

  private Outcome joined(long memberId) {
    Membership member = present(memberId);
    if (member == null) {
      return refused(MemberRefusal.NOT_FOUND, memberId);
    }
    if (member.role() == Role.JOINING) {
      put(member.withRole(Role.VOTER));
    }
    Membership replaced = present(member.replacedId());
    if (replaced != null) {
      drop(replaced);
    }
    return new Outcome.MemberChanged(memberId);
  }

  private Outcome left(long memberId) {
    Membership member = present(memberId);
    if (member != null && member.role() == Role.LEAVING) {
      drop(member);
    }
    return new Outcome.MemberChanged(memberId);
  }

  private void drop(Membership member) {
    MemberRecord known = records.remove(member.name());
    if (known != null) {
      hash -= RecordHash.of(known);
      store.deleteMember(known.name());
    }
    put(member.removed());
  }

  private void put(MemberRecord record) {
    MemberRecord former = records.put(record.name(), record);
    hash += RecordHash.of(record) - (former == null ? 0 : RecordHash.of(former));
    store.putMember(record);
  }

  private void put(Membership membership) {
    Membership former = memberships.put(membership.id(), membership);
    hash += RecordHash.of(membership) - (former == null ? 0 : RecordHash.of(former));
    store.putMembership(membership);
  }

  private void list() {
    recordList = List.copyOf(records.values());
    membershipList = List.copyOf(memberships.values());
  }

  private @Nullable Membership present(long memberId) {
    Membership member = memberships.get(memberId);
    return member != null && member.isPresent() ? member : null;
  }

  private @Nullable Membership named(String name) {
    for (Membership member : memberships.values()) {
      if (member.isPresent() && member.name().equals(name)) {
        return member;
      }
    }
    return null;
  }

  private @Nullable Membership reachedAt(String peerUrl) {
    for (Membership member : memberships.values()) {
      MemberRecord known = records.get(member.name());
      String url = known == null || known.peerUrl().isEmpty() ? member.peerUrl() : known.peerUrl();
      if (member.isPresent() && url.equals(peerUrl)) {
        return member;
      }
    }
    return null;
  }

  private static Outcome refused(MemberRefusal why, long memberId) {
    return new Outcome.MemberRefused(why, memberId);
  }
}
