package io.leasehold.raft.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.leasehold.core.command.AcquireOptions;
import io.leasehold.core.command.Command;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.QueueRule;
import io.leasehold.raft.proto.v1.AcquireRecord;
import io.leasehold.raft.proto.v1.AskHandOverRecord;
import io.leasehold.raft.proto.v1.ReleaseLockRecord;
import io.leasehold.raft.proto.v1.StopRenewalsRecord;

/** Translates between the commands of locks and their records in the log. Stateless. */
final class LockCodec {
  private LockCodec() {}

  static AcquireRecord.Builder record(Command.Acquire acquire) {
    QueueRule rule = acquire.rule();
    AcquireRecord.Builder record =
        AcquireRecord.newBuilder()
            .setName(field(rule.name()))
            .setMode(AcquireRecord.Mode.valueOf(rule.mode().name()))
            .setPermits(rule.permits())
            .setNumber(acquire.number())
            .setValue(field(acquire.value()))
            .setLeaseId(acquire.leaseId())
            .setAttempt(acquire.attempt())
            .setToken(acquire.token())
            .setWaits(acquire.options().waits())
            .setIsFollowed(acquire.options().isFollowed())
            .setPriority(acquire.options().priority());
    Command.Grant grant = acquire.grant();
    return grant == null ? record : record.setGrant(EntryCodec.record(grant));
  }

  static ReleaseLockRecord.Builder record(Command.Release release) {
    return ReleaseLockRecord.newBuilder()
        .setKey(field(release.key()))
        .setToken(release.token())
        .setAttempt(release.attempt())
        .setEndedLeaseId(release.endedLeaseId());
  }

  static AskHandOverRecord.Builder record(Command.HandOver ask) {
    return AskHandOverRecord.newBuilder()
        .setName(field(ask.name()))
        .setLeaseId(ask.leaseId())
        .setToken(ask.token())
        .setToToken(ask.toToken())
        .setReason(ask.reason())
        .setWithinMillis(ask.withinMillis());
  }

  static StopRenewalsRecord.Builder record(Command.StopRenewals stop) {
    return StopRenewalsRecord.newBuilder()
        .setLeaseId(stop.leaseId())
        .setKey(field(stop.key()))
        .setToken(stop.token());
  }

  static Command handOver(AskHandOverRecord record) throws CorruptEntryException {
    EntryCodec.requireKnownFields(record);
    return new Command.HandOver(
        bytes(record.getName()),
        record.getLeaseId(),
        record.getToken(),
        record.getToToken(),
        record.getReason(),
        record.getWithinMillis());
  }

  static Command stopRenewals(StopRenewalsRecord record) throws CorruptEntryException {
    EntryCodec.requireKnownFields(record);
    return new Command.StopRenewals(record.getLeaseId(), bytes(record.getKey()), record.getToken());
  }

  static Command acquire(AcquireRecord record) throws CorruptEntryException {
    EntryCodec.requireKnownFields(record);
    if (record.getMode() == AcquireRecord.Mode.UNRECOGNIZED) {
      throw EntryCodec.newer("the mode " + record.getModeValue() + " of a lock");
    }
    return new Command.Acquire(
        new QueueRule(
            bytes(record.getName()),
            QueueRule.Mode.valueOf(record.getMode().name()),
            record.getPermits()),
        record.getNumber(),
        bytes(record.getValue()),
        record.getLeaseId(),
        record.hasGrant() ? EntryCodec.grant(record.getGrant()) : null,
        record.getAttempt(),
        record.getToken(),
        new AcquireOptions(record.getWaits(), record.getIsFollowed(), record.getPriority()));
  }

  static Command release(ReleaseLockRecord record) throws CorruptEntryException {
    EntryCodec.requireKnownFields(record);
    return new Command.Release(
        bytes(record.getKey()), record.getToken(), record.getAttempt(), record.getEndedLeaseId());
  }

  private static ByteString field(ByteArray bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes.array());
  }

  private static ByteArray bytes(ByteString field) {
    return ByteArray.wrap(field.toByteArray());
  }
}
