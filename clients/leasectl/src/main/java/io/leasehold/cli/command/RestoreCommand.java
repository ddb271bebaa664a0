package io.leasehold.cli.command;

import io.leasehold.backup.BackupReader;
import io.leasehold.backup.EtcdDatabase;
import io.leasehold.backup.Restore;
import io.leasehold.cli.flag.Flag;
import io.leasehold.cli.flag.Flags;
import io.leasehold.net.Address;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.RaftStartException;
import io.leasehold.raft.start.RestoredMember;
import io.leasehold.raft.time.SecureRandomSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Implements {@code snapshot restore}, with the flags of {@code etcdutl}. */
final class RestoreCommand {
  private static final String LOCAL_PEER = "http://localhost:2380";

  private RestoreCommand() {}

  static CliCommand command() {
    return CliCommand.of(
            "snapshot restore",
            "<filename>",
            "Creates a member's data directory from a backup, for a new cluster",
            RestoreCommand::run,
            Flag.text("name", "default", "name of the member"),
            Flag.text("data-dir", "", "directory to create; by default NAME.leasehold"),
            Flag.text(
                "initial-cluster",
                "",
                "all members of the new cluster, NAME=URL,...; by default only this one"),
            Flag.text(
                "initial-cluster-token",
                "leasehold",
                "identifies the new cluster; start its members with the same token"),
            Flag.text(
                "initial-advertise-peer-urls",
                LOCAL_PEER,
                "URL at which the other members reach this one"),
            Flag.number(
                "bump-revision",
                "0",
                "least number to add to the revision, which by default follows from the clock"),
            NewClusterStart.lockDelayFlag(),
            Flag.toggle("mark-compacted", "no effect: older revisions are always compacted"),
            Flag.toggle(
                "skip-hash-check",
                "accept a file with no checksum, such as one copied from etcd's data directory"),
            Flag.text(
                "etcd-wal-dir",
                "",
                "etcd's WAL directory, if not member/wal in the same etcd data directory"),
            Flag.toggle(
                "skip-wal",
                "ignore etcd's write-ahead log; changes that exist only there are lost"),
            Flag.text("wal-dir", "", "no effect: the log is in the data directory"),
            Flag.number("initial-memory-map-size", "0", "no effect"))
        .withEngine();
  }

  private static void run(Invocation call) {
    Path file = Path.of(call.argument("snapshot restore requires exactly one argument"));
    Flags flags = call.flags();
    long bump = flags.number("bump-revision");
    if (bump < 0) {
      throw CommandException.badArguments(
          "invalid --bump-revision " + bump + ": it must not be negative");
    }
    Restore.Options options = new Restore.Options(bump, NewClusterStart.lockDelay(flags));
    String name = flags.text("name");
    String token = flags.text("initial-cluster-token");
    String directory = flags.text("data-dir");
    Path target = Path.of(directory.isEmpty() ? name + ".leasehold" : directory);
    SortedMap<String, PeerAddress> members = members(name, flags);
    long revision;
    Restore.Result result;
    Path log = etcdLog(file, flags);
    try (ProgressReport progress = ProgressReport.start(call);
        BackupInput input = BackupInput.open(file, progress)) {
      progress.stage("Verifying " + file);
      try (BackupReader backup =
          BackupReader.open(input.path(), !flags.isSet("skip-hash-check"), log)) {
        if (backup.isEtcdDatabase() && log == null && !flags.isSet("skip-wal")) {
          throw CommandException.failed(
              file
                  + " is a copy of etcd's database, whose latest changes may be only in etcd's write-ahead log; specify the"
                  + " log's directory (member/wal) with --etcd-wal-dir, or use --skip-wal and lose those changes");
        }
        long changes = backup.countChanges();
        progress.stage(() -> stage(backup.changesRead(), changes));
        String origin = Restore.origin(backup, options);
        result =
            Restore.member(
                backup,
                new RestoredMember(target, name, members, token, origin, members.keySet()),
                options,
                call.clocks().wallMillis(),
                new SecureRandomSource());
        revision = backup.summary().revision();
      }
    } catch (IOException e) {
      throw FileErrors.failure(file, e);
    } catch (RaftStartException e) {
      throw CommandException.failed(String.valueOf(e.getMessage()));
    }
    call.print(
        """
        Restored revision %d into %s
        Start member %s with --initial-cluster-token %s
        %s"""
            .formatted(revision, target, name, token, NewClusterStart.describe(result)));
  }

  private static @Nullable Path etcdLog(Path file, Flags flags) {
    String given = flags.text("etcd-wal-dir");
    if (flags.isSet("skip-wal")) {
      return null;
    }
    return given.isEmpty() ? EtcdDatabase.logOf(file) : Path.of(given);
  }

  private static String stage(long changesRead, long changes) {
    if (changesRead == 0) {
      return "Restoring leases and users";
    }
    return changesRead < changes
        ? "Restoring keys: " + 100 * changesRead / changes + "%"
        : "Indexing keys and writing them to disk";
  }

  private static SortedMap<String, PeerAddress> members(String name, Flags flags) {
    String own = flags.text("initial-advertise-peer-urls");
    String all = flags.text("initial-cluster");
    SortedMap<String, PeerAddress> members = members(all.isEmpty() ? name + "=" + own : all);
    PeerAddress address = members.get(name);
    if (address == null) {
      throw CommandException.badArguments(
          "--initial-cluster " + all + " has no member named " + name + "; check --name");
    }
    if (flags.has("initial-advertise-peer-urls") && !address.equals(address(own))) {
      throw CommandException.badArguments(
          "--initial-advertise-peer-urls "
              + own
              + " differs from this member's address in --initial-cluster, "
              + address);
    }
    return members;
  }

  /** Reads a list such as {@code n1=http://10.0.0.1:2380,n2=http://10.0.0.2:2380}. */
  private static SortedMap<String, PeerAddress> members(String list) {
    SortedMap<String, PeerAddress> members = new TreeMap<>();
    for (String one : Address.split(list)) {
      int equals = one.indexOf('=');
      if (equals <= 0
          || members.put(one.substring(0, equals), address(one.substring(equals + 1))) != null) {
        throw CommandException.badArguments(
            "invalid --initial-cluster \""
                + list
                + "\": expected NAME=URL,... with each name only once");
      }
    }
    return members;
  }

  private static PeerAddress address(String url) {
    try {
      Address address = Address.parseUrl(url);
      return new PeerAddress(address.host(), address.port());
    } catch (IllegalArgumentException e) {
      throw CommandException.badArguments(
          "the peer URL " + url + " " + e.getMessage() + "; use http://HOST:PORT");
    }
  }
}
