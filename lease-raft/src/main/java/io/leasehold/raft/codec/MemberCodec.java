package io.leasehold.raft.codec;

import io.leasehold.core.member.MemberChange;
import io.leasehold.core.member.Membership;
import io.leasehold.raft.proto.v1.AddMemberRecord;
import io.leasehold.raft.proto.v1.ChangeMembersRecord;
import io.leasehold.raft.proto.v1.FoundMembersRecord;
import io.leasehold.raft.proto.v1.FounderRecord;
import io.leasehold.raft.proto.v1.UpdateMemberRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts membership changes to and from the messages used in log entries and between members.
 * Stateless; any thread.
 */
public final class MemberCodec {
  private MemberCodec() {}

  /** Returns the message that carries a change. */
  public static ChangeMembersRecord record(MemberChange change) {
    return builder(change).build();
  }

  private static ChangeMembersRecord.Builder builder(MemberChange change) {
    ChangeMembersRecord.Builder record = ChangeMembersRecord.newBuilder();
    return switch (change.type()) {
      case BOOTSTRAP -> {
        FoundMembersRecord.Builder initialMembers = FoundMembersRecord.newBuilder();
        for (Membership member : ((MemberChange.Bootstrap) change).members()) {
          initialMembers.addFounders(
              FounderRecord.newBuilder()
                  .setId(member.id())
                  .setName(member.name())
                  .setRaftAddress(member.raftAddress())
                  .setPeerUrl(member.peerUrl()));
        }
        yield record.setFound(initialMembers);
      }
      case ADD -> {
        MemberChange.Add add = (MemberChange.Add) change;
        yield record.setAdd(
            AddMemberRecord.newBuilder()
                .setId(add.id())
                .setRaftAddress(add.raftAddress())
                .setPeerUrl(add.peerUrl())
                .setLearner(add.isLearner())
                .setReplacedId(add.replacedId()));
      }
      case PROMOTE -> record.setPromote(((MemberChange.Promote) change).id());
      case UPDATE -> {
        MemberChange.Update update = (MemberChange.Update) change;
        yield record.setUpdate(
            UpdateMemberRecord.newBuilder().setId(update.id()).setPeerUrl(update.peerUrl()));
      }
      case REMOVE -> record.setRemove(((MemberChange.Remove) change).id());
      case JOINED -> record.setJoined(((MemberChange.Joined) change).id());
      case LEFT -> record.setLeft(((MemberChange.Left) change).id());
    };
  }

  /**
   * Returns the change that a message carries.
   *
   * @throws IllegalArgumentException if no member could have written it
   */
  public static MemberChange change(ChangeMembersRecord record) throws CorruptEntryException {
    EntryCodec.requireKnownFields(record);
    return switch (record.getChangeCase()) {
      case FOUND -> found(record.getFound());
      case ADD -> add(record.getAdd());
      case PROMOTE -> new MemberChange.Promote(record.getPromote());
      case UPDATE -> {
        UpdateMemberRecord update = record.getUpdate();
        EntryCodec.requireKnownFields(update);
        yield new MemberChange.Update(update.getId(), update.getPeerUrl());
      }
      case REMOVE -> new MemberChange.Remove(record.getRemove());
      case JOINED -> new MemberChange.Joined(record.getJoined());
      case LEFT -> new MemberChange.Left(record.getLeft());
      case CHANGE_NOT_SET -> throw EntryCodec.newer("an unknown membership change");
    };
  }

  private static MemberChange found(FoundMembersRecord record) throws CorruptEntryException {
    EntryCodec.requireKnownFields(record);
    List<Membership> members = new ArrayList<>(record.getFoundersCount());
    for (FounderRecord initialMember : record.getFoundersList()) {
      EntryCodec.requireKnownFields(initialMember);
      members.add(
          Membership.ofInitialMember(
              initialMember.getId(),
              initialMember.getName(),
              initialMember.getRaftAddress(),
              initialMember.getPeerUrl()));
    }
    return new MemberChange.Bootstrap(members);
  }

  private static MemberChange add(AddMemberRecord add) throws CorruptEntryException {
    EntryCodec.requireKnownFields(add);
    return new MemberChange.Add(
        add.getId(), add.getRaftAddress(), add.getPeerUrl(), add.getLearner(), add.getReplacedId());
  }
}
