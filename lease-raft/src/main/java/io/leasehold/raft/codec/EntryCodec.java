package io.leasehold.raft.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.leasehold.core.command.Alarm;
import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.Description;
import io.leasehold.core.command.LeaseIds;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.RemainingTimes;
import io.leasehold.core.command.RequestId;
import io.leasehold.core.command.RevokeCause;
import io.leasehold.raft.proto.v1.AlarmKindRecord;
import io.leasehold.raft.proto.v1.BindHistoryRecord;
import io.leasehold.raft.proto.v1.CheckpointRecord;
import io.leasehold.raft.proto.v1.ClientRecord;
import io.leasehold.raft.proto.v1.CommandRecord;
import io.leasehold.raft.proto.v1.CompactRecord;
import io.leasehold.raft.proto.v1.CompleteRestoreRecord;
import io.leasehold.raft.proto.v1.EntryRecord;
import io.leasehold.raft.proto.v1.GrantRecord;
import io.leasehold.raft.proto.v1.RegisterMemberRecord;
import io.leasehold.raft.proto.v1.RequestRecord;
import io.leasehold.raft.proto.v1.RevokeCauseRecord;
import io.leasehold.raft.proto.v1.RevokeRecord;
import io.leasehold.raft.proto.v1.SetAlarmRecord;
import io.leasehold.raft.proto.v1.SetClusterVersionRecord;
import io.leasehold.raft.proto.v1.TransactRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Translates between commands and the bytes of a log entry, by the schema {@code log.proto}.
 * Stateless; any thread.
 */
public final class EntryCodec {
  /** The highest schema that is read. */
  static final int SCHEMA = 8;

  /** The schema that is written, which every admitted member reads. */
  private static final int WRITTEN_SCHEMA = 8;

  /**
   * The maximum message nesting depth. Protobuf's default limit also counts the entry's envelope,
   * so it would permanently reject a request that a client was allowed to send.
   */
  private static final int NESTING_MAX = 1000;

  private static final String NEWER_VERSION = "a newer version wrote the entry";

  private EntryCodec() {}

  /**
   * Holds the contents of an entry.
   *
   * @param timeMillis when it was appended, in milliseconds since 1970; 0 when that is not known
   */
  public record LoggedEntry(long timeMillis, List<LoggedCommand> commands) {}

  /** Returns the entry that carries the commands, in order, without a timestamp. */
  public static ByteBuffer encode(List<LoggedCommand> commands) {
    return encode(0, commands);
  }

  /**
   * Returns the entry that carries the commands, in order.
   *
   * @param timeMillis see {@link LoggedEntry}
   */
  public static ByteBuffer encode(long timeMillis, List<LoggedCommand> commands) {
    if (commands.isEmpty()) {
      throw new IllegalArgumentException("an entry carries at least one command");
    }
    EntryRecord.Builder entry =
        EntryRecord.newBuilder().setSchema(WRITTEN_SCHEMA).setTimeMillis(timeMillis);
    for (LoggedCommand command : commands) {
      entry.addCommands(record(command));
    }
    return ByteBuffer.wrap(entry.build().toByteArray());
  }

  /** Returns the commands of an entry, in order. */
  public static List<LoggedCommand> decode(ByteBuffer bytes) throws CorruptEntryException {
    return read(bytes).commands();
  }

  /** Returns what an entry carries. */
  public static LoggedEntry read(ByteBuffer bytes) throws CorruptEntryException {
    return read(UnsafeByteOperations.unsafeWrap(bytes.duplicate()));
  }

  /** As {@link #read(ByteBuffer)}. Protobuf would copy a read-only buffer of the same bytes. */
  public static LoggedEntry read(ByteString bytes) throws CorruptEntryException {
    EntryRecord entry;
    try {
      // Keys and values are copied only once, into the command.
      CodedInputStream in = bytes.newCodedInput();
      in.enableAliasing(true);
      in.setRecursionLimit(NESTING_MAX);
      entry = EntryRecord.parseFrom(in);
      in.checkLastTagWas(0);
    } catch (IOException e) {
      throw new CorruptEntryException(
          "the entry is not a well-formed message: " + e.getMessage(), e);
    }
    if (entry.getSchema() == 0 || entry.getCommandsCount() == 0) {
      throw new CorruptEntryException("the entry has no schema or no command");
    }
    if (Integer.compareUnsigned(entry.getSchema(), SCHEMA) > 0) {
      throw new CorruptEntryException(
          NEWER_VERSION
              + ": schema "
              + Integer.toUnsignedString(entry.getSchema())
              + ", this one reads up to "
              + SCHEMA);
    }
    requireKnownFields(entry);
    List<LoggedCommand> commands = new ArrayList<>(entry.getCommandsCount());
    for (CommandRecord record : entry.getCommandsList()) {
      requireKnownFields(record);
      try {
        commands.add(new LoggedCommand(request(record), client(record), command(record)));
      } catch (IllegalArgumentException e) {
        throw new CorruptEntryException("the entry holds an invalid command: " + e.getMessage(), e);
      }
    }
    return new LoggedEntry(entry.getTimeMillis(), commands);
  }

  private static CommandRecord record(LoggedCommand logged) {
    CommandRecord.Builder record = record(logged.command());
    RequestId request = logged.request();
    if (!request.equals(RequestId.NONE)) {
      record.setRequest(
          RequestRecord.newBuilder()
              .setMember(request.member())
              .setStart(request.start())
              .setNumber(request.number()));
    }
    ClientIdentity client = logged.client();
    if (!client.equals(ClientIdentity.NONE)) {
      record.setClient(
          ClientRecord.newBuilder().setUser(client.user()).setAddress(client.address()));
    }
    return record.build();
  }

  private static CommandRecord.Builder record(Command command) {
    CommandRecord.Builder record = CommandRecord.newBuilder();
    return switch (command.type()) {
      case GRANT -> record.setGrant(record((Command.Grant) command));
      case ACQUIRE -> record.setAcquire(LockCodec.record((Command.Acquire) command));
      case RELEASE -> record.setRelease(LockCodec.record((Command.Release) command));
      case HAND_OVER -> record.setHandOver(LockCodec.record((Command.HandOver) command));
      case STOP_RENEWALS ->
          record.setStopRenewals(LockCodec.record((Command.StopRenewals) command));
      case REVOKE -> {
        Command.Revoke revoke = (Command.Revoke) command;
        RevokeRecord.Builder builder =
            RevokeRecord.newBuilder()
                .setCause(
                    revoke.cause() == RevokeCause.EXPIRED
                        ? RevokeCauseRecord.REVOKE_CAUSE_EXPIRED
                        : RevokeCauseRecord.REVOKE_CAUSE_REQUESTED)
                .setFenceTerm(revoke.fenceTerm());
        for (int i = 0; i < revoke.leaseIds().size(); i++) {
          builder.addLeaseIds(revoke.leaseIds().get(i));
        }
        yield record.setRevoke(builder);
      }
      case CHECKPOINT -> {
        Command.Checkpoint checkpoint = (Command.Checkpoint) command;
        CheckpointRecord.Builder builder =
            CheckpointRecord.newBuilder()
                .setTimeMillis(checkpoint.timeMillis())
                .setFenceTerm(checkpoint.fenceTerm());
        for (int i = 0; i < checkpoint.leaseIds().size(); i++) {
          builder.addLeaseIds(checkpoint.leaseIds().get(i));
          builder.addRemainingMillis(checkpoint.remainingMillis().get(i));
        }
        yield record.setCheckpoint(builder);
      }
      case REGISTER_MEMBER -> {
        Command.RegisterMember register = (Command.RegisterMember) command;
        yield record.setRegisterMember(
            RegisterMemberRecord.newBuilder()
                .setName(register.name())
                .setIdentity(register.identity())
                .addAllClientUrls(register.clientUrls())
                .setPeerUrl(register.peerUrl())
                .setReplace(register.replace())
                .setMemberId(register.memberId()));
      }
      case CHANGE_MEMBERS ->
          record.setChangeMembers(MemberCodec.record(((Command.ChangeMembers) command).change()));
      case TRANSACT ->
          record.setTransact(
              TransactRecord.newBuilder()
                  .setTxn(TxnCodec.record(((Command.Transact) command).txn())));
      case COMPACT ->
          record.setCompact(
              CompactRecord.newBuilder().setRevision(((Command.Compact) command).revision()));
      case SET_ALARM -> {
        Command.SetAlarm alarm = (Command.SetAlarm) command;
        yield record.setSetAlarm(
            SetAlarmRecord.newBuilder()
                .setMemberId(alarm.memberId())
                .setAlarm(
                    switch (alarm.alarm()) {
                      case NO_SPACE -> AlarmKindRecord.ALARM_KIND_NO_SPACE;
                      case CORRUPT -> AlarmKindRecord.ALARM_KIND_CORRUPT;
                    })
                .setRaised(alarm.raised()));
      }
      case CHANGE_AUTH ->
          record.setChangeAuth(AuthCodec.record(((Command.ChangeAuth) command).change()));
      case SET_CLUSTER_VERSION ->
          record.setSetClusterVersion(
              SetClusterVersionRecord.newBuilder()
                  .setVersion(((Command.SetClusterVersion) command).version()));
      case NO_OP ->
          record.setSetClusterVersion(
              SetClusterVersionRecord.newBuilder()
                  .setVersion(ClusterVersion.FIRST)
                  .setLeader(((Command.NoOp) command).leader()));
      case COMPLETE_RESTORE ->
          record.setCompleteRestore(
              CompleteRestoreRecord.newBuilder()
                  .setRevision(((Command.CompleteRestore) command).revision()));
      case BIND_INCARNATION ->
          record.setBindHistory(
              BindHistoryRecord.newBuilder().setId(((Command.BindIncarnation) command).id()));
    };
  }

  static GrantRecord.Builder record(Command.Grant grant) {
    GrantRecord.Builder record =
        GrantRecord.newBuilder().setLeaseId(grant.leaseId()).setTtlMillis(grant.ttlMillis());
    Description description = grant.description();
    return description.isEmpty()
        ? record
        : record.setName(description.name()).putAllLabels(description.labels());
  }

  private static RequestId request(CommandRecord record) throws CorruptEntryException {
    if (!record.hasRequest()) {
      return RequestId.NONE;
    }
    RequestRecord request = record.getRequest();
    requireKnownFields(request);
    return new RequestId(request.getMember(), request.getStart(), request.getNumber());
  }

  private static ClientIdentity client(CommandRecord record) throws CorruptEntryException {
    if (!record.hasClient()) {
      return ClientIdentity.NONE;
    }
    ClientRecord client = record.getClient();
    requireKnownFields(client);
    return new ClientIdentity(client.getUser(), client.getAddress());
  }

  private static Command command(CommandRecord record) throws CorruptEntryException {
    return switch (record.getCommandCase()) {
      case GRANT -> grant(record.getGrant());
      case ACQUIRE -> LockCodec.acquire(record.getAcquire());
      case RELEASE -> LockCodec.release(record.getRelease());
      case HAND_OVER -> LockCodec.handOver(record.getHandOver());
      case STOP_RENEWALS -> LockCodec.stopRenewals(record.getStopRenewals());
      case REVOKE -> revoke(record.getRevoke());
      case CHECKPOINT -> checkpoint(record.getCheckpoint());
      case REGISTER_MEMBER -> {
        RegisterMemberRecord register = record.getRegisterMember();
        requireKnownFields(register);
        yield new Command.RegisterMember(
            register.getName(),
            register.getIdentity(),
            register.getClientUrlsList(),
            register.getPeerUrl(),
            register.getReplace(),
            register.getMemberId());
      }
      case CHANGE_MEMBERS ->
          new Command.ChangeMembers(MemberCodec.change(record.getChangeMembers()));
      case TRANSACT -> {
        requireKnownFields(record.getTransact());
        yield new Command.Transact(TxnCodec.txn(record.getTransact().getTxn()));
      }
      case COMPACT -> {
        requireKnownFields(record.getCompact());
        yield new Command.Compact(record.getCompact().getRevision());
      }
      case SET_ALARM -> setAlarm(record.getSetAlarm());
      case CHANGE_AUTH -> new Command.ChangeAuth(AuthCodec.change(record.getChangeAuth()));
      case SET_CLUSTER_VERSION -> setClusterVersion(record.getSetClusterVersion());
      case BIND_HISTORY -> {
        requireKnownFields(record.getBindHistory());
        yield new Command.BindIncarnation(record.getBindHistory().getId());
      }
      case COMPLETE_RESTORE -> {
        requireKnownFields(record.getCompleteRestore());
        yield new Command.CompleteRestore(record.getCompleteRestore().getRevision());
      }
      case COMMAND_NOT_SET ->
          throw new CorruptEntryException(
              NEWER_VERSION + ": it holds a command of an unknown kind");
    };
  }

  static Command.Grant grant(GrantRecord grant) throws CorruptEntryException {
    requireKnownFields(grant);
    Description description =
        grant.getName().isEmpty() && grant.getLabelsCount() == 0
            ? Description.NONE
            : new Description(grant.getName(), new TreeMap<>(grant.getLabelsMap()));
    return new Command.Grant(grant.getLeaseId(), grant.getTtlMillis(), description);
  }

  private static Command revoke(RevokeRecord revoke) throws CorruptEntryException {
    requireKnownFields(revoke);
    RevokeCause cause =
        switch (revoke.getCause()) {
          case REVOKE_CAUSE_REQUESTED -> RevokeCause.REQUESTED;
          case REVOKE_CAUSE_EXPIRED -> RevokeCause.EXPIRED;
          default ->
              throw new CorruptEntryException(
                  NEWER_VERSION + ": it has an unknown revoke cause, " + revoke.getCauseValue());
        };
    return new Command.Revoke(ids(revoke.getLeaseIdsList()), cause, revoke.getFenceTerm());
  }

  private static Command checkpoint(CheckpointRecord checkpoint) throws CorruptEntryException {
    requireKnownFields(checkpoint);
    return new Command.Checkpoint(
        ids(checkpoint.getLeaseIdsList()),
        RemainingTimes.of(longs(checkpoint.getRemainingMillisList())),
        checkpoint.getTimeMillis(),
        checkpoint.getFenceTerm());
  }

  private static Command setAlarm(SetAlarmRecord record) throws CorruptEntryException {
    requireKnownFields(record);
    Alarm alarm =
        switch (record.getAlarm()) {
          case ALARM_KIND_NO_SPACE -> Alarm.NO_SPACE;
          case ALARM_KIND_CORRUPT -> Alarm.CORRUPT;
          default -> throw newer("the alarm " + record.getAlarmValue());
        };
    return new Command.SetAlarm(record.getMemberId(), alarm, record.getRaised());
  }

  /** A member that does not support the version stops here, before any entry that requires it. */
  private static Command setClusterVersion(SetClusterVersionRecord record)
      throws CorruptEntryException {
    requireKnownFields(record);
    if (Integer.compareUnsigned(record.getVersion(), ClusterVersion.NEWEST) > 0) {
      throw newer("the cluster version " + Integer.toUnsignedString(record.getVersion()));
    }
    return record.getVersion() == ClusterVersion.FIRST
        ? new Command.NoOp(record.getLeader())
        : new Command.SetClusterVersion(record.getVersion());
  }

  /** Returns the exception for a value that this version does not know. */
  static CorruptEntryException newer(String named) {
    return new CorruptEntryException(NEWER_VERSION + ": it uses " + named);
  }

  /** A field ignored here but applied by a newer member would make their states diverge. */
  static void requireKnownFields(Message message) throws CorruptEntryException {
    if (!message.getUnknownFields().asMap().isEmpty()) {
      throw new CorruptEntryException(
          NEWER_VERSION
              + ": "
              + message.getDescriptorForType().getName()
              + " has the unknown fields "
              + message.getUnknownFields().asMap().keySet());
    }
  }

  private static LeaseIds ids(List<Long> ids) {
    return LeaseIds.of(longs(ids));
  }

  private static long[] longs(List<Long> values) {
    long[] longs = new long[values.size()];
    for (int i = 0; i < longs.length; i++) {
      longs[i] = values.get(i);
    }
    return longs;
  }
}
