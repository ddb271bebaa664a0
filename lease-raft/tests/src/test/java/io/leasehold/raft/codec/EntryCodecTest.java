package io.leasehold.raft.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.leasehold.core.auth.AuthChange;
import io.leasehold.core.auth.AuthMode;
import io.leasehold.core.auth.Limit;
import io.leasehold.core.auth.Permission;
import io.leasehold.core.command.AcquireOptions;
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
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.Comparison;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.QueueRule;
import io.leasehold.core.key.RangeQuery;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.core.member.MemberChange;
import io.leasehold.core.member.Membership;
import io.leasehold.raft.proto.v1.CheckpointRecord;
import io.leasehold.raft.proto.v1.ClientRecord;
import io.leasehold.raft.proto.v1.CommandRecord;
import io.leasehold.raft.proto.v1.EntryRecord;
import io.leasehold.raft.proto.v1.GrantRecord;
import io.leasehold.raft.proto.v1.OpRecord;
import io.leasehold.raft.proto.v1.PutOpRecord;
import io.leasehold.raft.proto.v1.RangeOpRecord;
import io.leasehold.raft.proto.v1.RegisterMemberRecord;
import io.leasehold.raft.proto.v1.RequestRecord;
import io.leasehold.raft.proto.v1.RevokeCauseRecord;
import io.leasehold.raft.proto.v1.RevokeRecord;
import io.leasehold.raft.proto.v1.SetAlarmRecord;
import io.leasehold.raft.proto.v1.SetClusterVersionRecord;
import io.leasehold.raft.proto.v1.SortOrderRecord;
import io.leasehold.raft.proto.v1.TransactRecord;
import io.leasehold.raft.proto.v1.TxnRecord;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(180)
class EntryCodecTest {
  private static final long SEED = 20_261_121;
  private static final int ROUNDS = 20_000;

  /** Entries of earlier schemas, by the name of the file with their bytes: they are only read. */
  private static final Map<String, List<Command>> EARLIER =
      new TreeMap<>(
          Map.of(
              "v1-grant", List.of(new Command.Grant(0x1234_5678_9abc_def0L, 60_000)),
              "v1-grant-negative-id", List.of(new Command.Grant(-1, Command.TTL_MAX_MILLIS)),
              "v1-revoke-requested",
                  List.of(
                      new Command.Revoke(
                          LeaseIds.of(7), RevokeCause.REQUESTED, Command.NOT_FENCED)),
              "v1-revoke-expired",
                  List.of(
                      new Command.Revoke(
                          LeaseIds.of(1, -2, Long.MIN_VALUE), RevokeCause.EXPIRED, 300)),
              "v1-checkpoint",
                  List.of(
                      new Command.Checkpoint(
                          LeaseIds.of(5, 6), RemainingTimes.of(0, Command.TTL_MAX_MILLIS), 0, 9)),
              "v1-register-member",
                  List.of(
                      new Command.RegisterMember(
                          "größe-1", "00ff", List.of("http://a:2379", "http://b:2379"), true)),
              "v1-several",
                  List.of(
                      new Command.Grant(3, 2_000),
                      new Command.Revoke(LeaseIds.of(3), RevokeCause.REQUESTED, 0),
                      new Command.Grant(3, 5_000)),
              "v2-transact", List.of(new Command.Transact(everyOp())),
              "v2-compact", List.of(new Command.Compact(300)),
              "v2-set-alarm",
                  List.of(
                      new Command.SetAlarm(-3, Alarm.NO_SPACE, true),
                      new Command.SetAlarm(0, Alarm.CORRUPT, false),
                      new Command.Grant(3, 2_000))));

  /** One entry for each kind of command, as it is written now. */
  private static final Map<String, List<LoggedCommand>> WRITTEN = new TreeMap<>();

  static {
    Command checkpoint =
        new Command.Checkpoint(
            LeaseIds.of(5, 6), RemainingTimes.of(0, Command.TTL_MAX_MILLIS), 90_000, 9);
    EARLIER.put("v3-checkpoint", List.of(checkpoint));
    EARLIER.put(
        "v3-lease-time",
        List.of(new Command.Checkpoint(LeaseIds.of(), RemainingTimes.of(), 90_000, 9)));
    Command grant = new Command.Grant(0x1234_5678_9abc_def0L, 60_000);
    written("v4-grant", grant);
    written(
        "v4-revoke",
        new Command.Revoke(LeaseIds.of(1, -2, Long.MIN_VALUE), RevokeCause.EXPIRED, 300));
    written("v4-checkpoint", checkpoint);
    written(
        "v4-moved-member",
        new Command.RegisterMember(
            "n1", "00ff", List.of("http://a:2379"), "http://[::1]:2380", false));
    written("v4-transact", new Command.Transact(everyOp()));
    written("v4-compact", new Command.Compact(300));
    written(
        "v4-set-alarm",
        new Command.SetAlarm(-3, Alarm.NO_SPACE, true),
        new Command.SetAlarm(0, Alarm.CORRUPT, false));
    written("v4-set-cluster-version", new Command.NoOp());
    written("v8-raised-version", new Command.SetClusterVersion(5));
    written("v7-bind-history", new Command.BindIncarnation(0x0102_0304_0506_0708L));
    QueueRule permits = new QueueRule(ByteArray.utf8("n"), QueueRule.Mode.PERMIT, 3);
    written(
        "v8-locks",
        new Command.Acquire(
            permits,
            4,
            ByteArray.utf8("v"),
            5,
            new Command.Grant(5, 6),
            7,
            8,
            new AcquireOptions(true, false, 0)),
        new Command.Release(ByteArray.utf8("k"), 8, 7, 5));
    written(
        "v8-hand-over",
        new Command.Acquire(
            permits, 4, ByteArray.EMPTY, 5, null, 7, 0, new AcquireOptions(true, true, 9)),
        new Command.HandOver(ByteArray.utf8("n"), -5, 6, 7, "why", 8),
        new Command.StopRenewals(-5, ByteArray.utf8("k"), 6));
    written("v6-begun-term", new Command.NoOp("n1"));
    written(
        "v6-described-grant",
        new Command.Grant(
            0x1234_5678_9abc_def0L,
            60_000,
            new Description("größe", new TreeMap<>(Map.of("host", "web-3", "process", "4711")))));
    written("v4-complete-restore", new Command.CompleteRestore(1_000_000_300L));
    RequestId request = new RequestId(0x0102_0304_0506_0708L, -1, 300);
    ClientIdentity client = new ClientIdentity("größe", "10.0.0.7:1234");
    written(
        "v4-change-auth",
        new Command.ChangeAuth(new AuthChange.Enable(AuthMode.ON, ByteArray.utf8("secret"))),
        new Command.ChangeAuth(new AuthChange.AddUser("ann", "hash")),
        new Command.ChangeAuth(
            new AuthChange.GrantPermission(
                "team",
                new Permission(
                    Permission.Kind.READ_WRITE, ByteArray.utf8("a/"), ByteArray.utf8("a0")))),
        new Command.ChangeAuth(
            new AuthChange.SetLimit(
                new Limit(Limit.Kind.USER_LEASES, ByteArray.utf8("ann"), 1000))));
    WRITTEN.put("v4-request", List.of(new LoggedCommand(request, client, grant)));
    long initialMember = 0x0102_0304_0506_0708L;
    written(
        "v5-change-members",
        Stream.<MemberChange>of(
                new MemberChange.Bootstrap(
                    List.of(
                        Membership.ofInitialMember(
                            initialMember, "n1", "a:2380", "http://a:2380"))),
                new MemberChange.Add(
                    -3, "fffffffffffffffd.member:1", "http://[::1]:2380", false, initialMember),
                new MemberChange.Add(4, "4.member:1", "http://b:2380", true, 0),
                new MemberChange.Promote(4),
                new MemberChange.Update(4, "http://c:2380"),
                new MemberChange.Remove(4),
                new MemberChange.Joined(-3),
                new MemberChange.Left(4))
            .map(Command.ChangeMembers::new)
            .toArray(Command[]::new));
    written(
        "v5-name-member",
        new Command.RegisterMember(
            "n4", "00ff", List.of("http://a:2379"), "http://a:2380", false, 4));
  }

  private static void written(String name, Command... commands) {
    WRITTEN.put(name, LoggedCommand.of(List.of(commands)));
  }

  /** A transaction with each kind of operation and comparison. */
  private static Transaction everyOp() {
    ByteArray key = ByteArray.utf8("k");
    KeyBounds toEnd = new KeyBounds(key, null);
    Comparison lease =
        new Comparison(
            toEnd, Comparison.Target.LEASE, Comparison.Relation.NOT_EQUAL, -7, ByteArray.EMPTY);
    Comparison value =
        new Comparison(
            KeyBounds.single(key),
            Comparison.Target.VALUE,
            Comparison.Relation.LESS,
            0,
            ByteArray.wrap(new byte[] {0, -1}));
    RangeQuery query =
        new RangeQuery(
            KeyBounds.prefix(key),
            5,
            6,
            RangeQuery.SortTarget.CREATE,
            RangeQuery.SortOrder.DESCEND,
            1,
            2,
            3,
            4,
            true,
            true);
    TxnOp put = new TxnOp.Put(key, ByteArray.utf8("v"), -9, true, false, true);
    TxnOp delete = new TxnOp.DeleteRange(new KeyBounds(ByteArray.wrap(new byte[1]), null), true);
    return new Transaction(
        List.of(lease, value),
        List.of(put, new TxnOp.Range(query)),
        List.of(delete, new TxnOp.Nested(Transaction.of(new TxnOp.Range(RangeQuery.all(toEnd))))));
  }

  @Test
  void entriesOfEarlierSchemasAreRead() throws Exception {
    for (Map.Entry<String, List<Command>> golden : EARLIER.entrySet()) {
      assertThat(EntryCodec.decode(ByteBuffer.wrap(golden(golden.getKey()))))
          .as(golden.getKey())
          .isEqualTo(LoggedCommand.of(golden.getValue()));
    }
  }

  @Test
  void entriesAreReadAndWrittenWithTheGoldenBytes() throws Exception {
    for (Map.Entry<String, List<LoggedCommand>> golden : WRITTEN.entrySet()) {
      byte[] bytes = golden(golden.getKey());
      assertThat(EntryCodec.decode(ByteBuffer.wrap(bytes)))
          .as(golden.getKey())
          .isEqualTo(golden.getValue());
      EntryRecord ofTodaysSchema = EntryRecord.parseFrom(bytes).toBuilder().setSchema(8).build();
      assertThat(HexFormat.of().formatHex(bytes(EntryCodec.encode(golden.getValue()))))
          .as(golden.getKey())
          .isEqualTo(HexFormat.of().formatHex(ofTodaysSchema.toByteArray()));
    }
  }

  @Test
  void entryCarriesItsAppendTime() throws Exception {
    List<LoggedCommand> commands = LoggedCommand.of(List.of(new Command.Grant(3, 2_000)));
    ByteBuffer entry = EntryCodec.encode(1_800_000_000_000L, commands);
    assertThat(EntryCodec.read(entry))
        .isEqualTo(new EntryCodec.LoggedEntry(1_800_000_000_000L, commands));
    assertThat(EntryCodec.read(EntryCodec.encode(commands)).timeMillis()).isZero();
  }

  @Test
  void everyKindOfCommandHasGoldenBytes() {
    assertThat(
            WRITTEN.values().stream()
                .flatMap(List::stream)
                .map(LoggedCommand::command)
                .map(Command::getClass)
                .distinct())
        .containsExactlyInAnyOrderElementsOf(
            Arrays.stream(Command.class.getPermittedSubclasses())
                .<Class<? extends Command>>map(kind -> kind.asSubclass(Command.class))
                .toList());
  }

  @Test
  void encodedEntriesRoundTrip() throws Exception {
    Random random = new Random(SEED);
    for (int round = 0; round < ROUNDS; round++) {
      List<LoggedCommand> commands = commands(random);
      ByteBuffer encoded = EntryCodec.encode(commands);
      int position = encoded.position();
      assertThat(EntryCodec.decode(encoded)).as("round %d", round).isEqualTo(commands);
      assertThat(encoded.position()).isEqualTo(position);
    }
  }

  @Test
  void directBuffersAndSlicesAreReadToo() throws Exception {
    List<LoggedCommand> commands = List.of(LoggedCommand.of(new Command.Grant(3, 2_000)));
    byte[] bytes = bytes(EntryCodec.encode(commands));
    ByteBuffer direct = ByteBuffer.allocateDirect(bytes.length + 9).position(5).put(bytes);
    assertThat(EntryCodec.decode(direct.flip().position(5).asReadOnlyBuffer())).isEqualTo(commands);
  }

  @Test
  void damagedAndTruncatedEntriesThrowOnlyCorruptEntryException() {
    Random random = new Random(SEED);
    int corrupt = 0;
    for (int round = 0; round < ROUNDS; round++) {
      byte[] bytes = bytes(EntryCodec.encode(commands(random)));
      if (random.nextBoolean()) {
        bytes = Arrays.copyOf(bytes, random.nextInt(bytes.length));
      } else {
        for (int flips = 1 + random.nextInt(4); flips > 0; flips--) {
          bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
        }
      }
      corrupt += isCorrupt(bytes) ? 1 : 0;
    }
    // The log's checksums catch the rest: an ID with a flipped bit is still a valid ID.
    assertThat(corrupt).isGreaterThan(ROUNDS / 4);
  }

  @Test
  void garbageThrowsOnlyCorruptEntryException() {
    Random random = new Random(SEED);
    for (int round = 0; round < ROUNDS; round++) {
      byte[] bytes = new byte[random.nextInt(200)];
      random.nextBytes(bytes);
      assertThat(isCorrupt(bytes)).as("round %d", round).isTrue();
    }
  }

  @Test
  void entriesOfANewerVersionAreNamedAsSuch() {
    GrantRecord grant = GrantRecord.newBuilder().setLeaseId(1).setTtlMillis(2).build();
    UnknownFieldSet unknown =
        UnknownFieldSet.newBuilder()
            .addField(99, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
            .build();
    CommandRecord known = CommandRecord.newBuilder().setGrant(grant).build();
    List<EntryRecord> newer =
        List.of(
            entry(known).toBuilder().setSchema(EntryCodec.SCHEMA + 1).build(),
            entry(known).toBuilder().setSchema(-1).build(),
            entry(known).toBuilder().setUnknownFields(unknown).build(),
            entry(CommandRecord.getDefaultInstance()),
            entry(CommandRecord.newBuilder().setUnknownFields(unknown).build()),
            entry(known.toBuilder().setUnknownFields(unknown).build()),
            entry(
                known.toBuilder()
                    .setRequest(RequestRecord.newBuilder().setUnknownFields(unknown))
                    .build()),
            entry(
                known.toBuilder()
                    .setClient(ClientRecord.newBuilder().setUnknownFields(unknown))
                    .build()),
            entry(
                CommandRecord.newBuilder()
                    .setGrant(grant.toBuilder().setUnknownFields(unknown))
                    .build()),
            entry(
                CommandRecord.newBuilder()
                    .setRevoke(RevokeRecord.newBuilder().addLeaseIds(1).setCauseValue(3))
                    .build()),
            entry(CommandRecord.newBuilder().setSetAlarm(alarmOfKind(3)).build()),
            entry(setClusterVersion(ClusterVersion.NEWEST + 1)),
            entry(setClusterVersion(-1)),
            entry(transact(OpRecord.getDefaultInstance())),
            entry(
                transact(
                    OpRecord.newBuilder()
                        .setPut(PutOpRecord.newBuilder().setUnknownFields(unknown))
                        .build())),
            entry(
                transact(
                    OpRecord.newBuilder()
                        .setRange(
                            RangeOpRecord.newBuilder()
                                .setSortTargetValue(6)
                                .setSortOrder(SortOrderRecord.SORT_ORDER_NONE))
                        .build())));
    for (EntryRecord entry : newer) {
      assertThatThrownBy(() -> EntryCodec.decode(entry.toByteString().asReadOnlyByteBuffer()))
          .isInstanceOf(CorruptEntryException.class)
          .hasMessageStartingWith("a newer version wrote the entry: ");
    }
  }

  @Test
  void impossibleCommandsAreCorrupt() {
    List<CommandRecord.Builder> impossible =
        List.of(
            CommandRecord.newBuilder().setGrant(GrantRecord.newBuilder().setTtlMillis(1)),
            CommandRecord.newBuilder().setGrant(GrantRecord.newBuilder().setLeaseId(1)),
            CommandRecord.newBuilder()
                .setGrant(GrantRecord.newBuilder().setLeaseId(1).setTtlMillis(-1)),
            CommandRecord.newBuilder()
                .setRevoke(
                    RevokeRecord.newBuilder()
                        .setCause(RevokeCauseRecord.REVOKE_CAUSE_REQUESTED)
                        .setFenceTerm(1)),
            CommandRecord.newBuilder()
                .setRevoke(
                    RevokeRecord.newBuilder()
                        .addLeaseIds(1)
                        .setCause(RevokeCauseRecord.REVOKE_CAUSE_EXPIRED)),
            CommandRecord.newBuilder()
                .setCheckpoint(CheckpointRecord.newBuilder().addLeaseIds(1).setFenceTerm(1)),
            CommandRecord.newBuilder()
                .setCheckpoint(CheckpointRecord.newBuilder().addLeaseIds(1).addRemainingMillis(1)),
            CommandRecord.newBuilder()
                .setRegisterMember(RegisterMemberRecord.newBuilder().setName("n")),
            CommandRecord.newBuilder()
                .setSetClusterVersion(SetClusterVersionRecord.getDefaultInstance()));
    for (CommandRecord.Builder command : impossible) {
      assertThat(isCorrupt(entry(command.build()).toByteArray())).as("%s", command).isTrue();
    }
    assertThat(isCorrupt(EntryRecord.newBuilder().setSchema(1).build().toByteArray())).isTrue();
    assertThat(isCorrupt(new byte[0])).isTrue();
  }

  @Test
  void anEntryWithoutCommandsIsNotWritten() {
    assertThatThrownBy(() -> EntryCodec.encode(List.of()))
        .isInstanceOf(IllegalArgumentException.class);
  }

  /** What a client may nest within protobuf's limit has to be read behind an entry's frame too. */
  @Test
  void transactionsNestedDeeplyAreRead() throws Exception {
    Transaction txn = everyOp();
    for (int depth = 0; depth < 100; depth++) {
      txn = Transaction.of(new TxnOp.Nested(txn));
    }
    List<LoggedCommand> commands = List.of(LoggedCommand.of(new Command.Transact(txn)));
    assertThat(EntryCodec.decode(EntryCodec.encode(commands))).isEqualTo(commands);
  }

  private static SetAlarmRecord alarmOfKind(int kind) {
    return SetAlarmRecord.newBuilder().setMemberId(1).setAlarmValue(kind).build();
  }

  private static CommandRecord setClusterVersion(int version) {
    return CommandRecord.newBuilder()
        .setSetClusterVersion(SetClusterVersionRecord.newBuilder().setVersion(version))
        .build();
  }

  private static CommandRecord transact(OpRecord op) {
    return CommandRecord.newBuilder()
        .setTransact(TransactRecord.newBuilder().setTxn(TxnRecord.newBuilder().addSuccess(op)))
        .build();
  }

  private static EntryRecord entry(CommandRecord command) {
    return EntryRecord.newBuilder().setSchema(1).addCommands(command).build();
  }

  private static boolean isCorrupt(byte[] bytes) {
    try {
      EntryCodec.decode(ByteBuffer.wrap(bytes));
      return false;
    } catch (CorruptEntryException e) {
      assertThat(e.getMessage()).isNotBlank();
      return true;
    }
  }

  private static List<LoggedCommand> commands(Random random) {
    List<LoggedCommand> commands = new ArrayList<>();
    for (int left = 1 + random.nextInt(4); left > 0; left--) {
      Command command = command(random);
      commands.add(
          random.nextBoolean()
              ? LoggedCommand.of(command)
              : new LoggedCommand(
                  new RequestId(random.nextLong(), random.nextLong(), random.nextLong()),
                  new ClientIdentity("u" + random.nextInt(), "a" + random.nextInt()),
                  command));
    }
    return commands;
  }

  private static Command command(Random random) {
    long[] ids = random.longs(1 + random.nextInt(5)).toArray();
    long term = 1L + random.nextInt(1_000);
    return switch (random.nextInt(10)) {
      case 9 -> new Command.ChangeMembers(memberChange(random));
      case 4 -> new Command.Transact(txn(random, 3));
      case 5 -> new Command.Compact(random.nextLong());
      case 8 -> new Command.CompleteRestore(random.nextLong());
      case 6 ->
          new Command.SetAlarm(
              random.nextLong() | 1, any(random, Alarm.values()), random.nextBoolean());
      case 7 -> new Command.SetClusterVersion(2 + random.nextInt(ClusterVersion.NEWEST - 1));
      case 0 -> new Command.Grant(random.nextLong() | 1, 1L + random.nextInt(100_000));
      case 1 ->
          random.nextBoolean()
              ? new Command.Revoke(LeaseIds.of(ids), RevokeCause.EXPIRED, term)
              : new Command.Revoke(LeaseIds.of(ids), RevokeCause.REQUESTED, 0);
      case 2 ->
          new Command.Checkpoint(
              LeaseIds.of(ids),
              RemainingTimes.of(random.longs(ids.length, 0, Command.TTL_MAX_MILLIS).toArray()),
              random.nextLong(Command.TIME_MAX_MILLIS),
              term);
      default ->
          new Command.RegisterMember(
              "n" + random.nextInt(),
              "i" + random.nextLong(),
              random.nextBoolean() ? List.of() : List.of("http://host:" + random.nextInt()),
              random.nextBoolean() ? "" : "http://peer:" + random.nextInt(),
              random.nextBoolean());
    };
  }

  private static MemberChange memberChange(Random random) {
    long id = random.nextLong() | 1;
    return switch (random.nextInt(4)) {
      case 0 -> new MemberChange.Promote(id);
      case 1 -> new MemberChange.Update(id, "http://host:" + random.nextInt());
      case 2 -> new MemberChange.Left(id);
      default -> new MemberChange.Add(id, id + ".member:1", "http://host:1", false, id + 1);
    };
  }

  private static Transaction txn(Random random, int depth) {
    List<Comparison> comparisons = new ArrayList<>();
    for (int left = random.nextInt(3); left > 0; left--) {
      comparisons.add(
          new Comparison(
              range(random),
              any(random, Comparison.Target.values()),
              any(random, Comparison.Relation.values()),
              random.nextLong(),
              randomBytes(random)));
    }
    return new Transaction(comparisons, ops(random, depth), ops(random, depth));
  }

  private static List<TxnOp> ops(Random random, int depth) {
    List<TxnOp> ops = new ArrayList<>();
    for (int left = random.nextInt(4); left > 0; left--) {
      ops.add(
          switch (random.nextInt(depth > 0 ? 4 : 3)) {
            case 0 -> new TxnOp.Range(query(random));
            case 1 ->
                new TxnOp.Put(
                    randomBytes(random),
                    randomBytes(random),
                    random.nextLong(),
                    random.nextBoolean(),
                    random.nextBoolean(),
                    random.nextBoolean());
            case 2 -> new TxnOp.DeleteRange(range(random), random.nextBoolean());
            default -> new TxnOp.Nested(txn(random, depth - 1));
          });
    }
    return ops;
  }

  private static RangeQuery query(Random random) {
    return new RangeQuery(
        range(random),
        random.nextLong(),
        random.nextInt(100) - 50,
        any(random, RangeQuery.SortTarget.values()),
        any(random, RangeQuery.SortOrder.values()),
        random.nextInt(10),
        random.nextInt(10),
        random.nextLong(),
        random.nextLong(),
        random.nextBoolean(),
        random.nextBoolean());
  }

  private static KeyBounds range(Random random) {
    return new KeyBounds(randomBytes(random), random.nextBoolean() ? null : randomBytes(random));
  }

  private static ByteArray randomBytes(Random random) {
    byte[] bytes = new byte[random.nextInt(8)];
    random.nextBytes(bytes);
    return ByteArray.wrap(bytes);
  }

  private static <T> T any(Random random, T[] values) {
    return values[random.nextInt(values.length)];
  }

  private static byte[] bytes(ByteBuffer buffer) {
    return ByteString.copyFrom(buffer.duplicate()).toByteArray();
  }

  /** A golden file holds the bytes in hexadecimal, so that a change of it can be reviewed. */
  private static byte[] golden(String name) throws IOException {
    String path = "/golden/entry-" + name + ".golden";
    try (InputStream in = EntryCodecTest.class.getResourceAsStream(path)) {
      assertThat(in).as(path).isNotNull();
      return HexFormat.of()
          .parseHex(new String(in.readAllBytes(), StandardCharsets.US_ASCII).strip());
    }
  }
}
