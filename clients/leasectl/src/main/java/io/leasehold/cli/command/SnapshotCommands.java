package io.leasehold.cli.command;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.SnapshotRequest;
import io.leasehold.api.etcdserverpb.SnapshotResponse;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.backup.BackupFile;
import io.leasehold.backup.Digest;
import io.leasehold.backup.FileStatus;
import io.leasehold.cli.flag.Flag;
import io.leasehold.cli.output.GoText;
import io.leasehold.cli.wire.WireException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Implements the {@code snapshot} commands, except {@link RestoreCommand}. */
final class SnapshotCommands {
  private static final int TENTHS = 10;
  private static final long LINE_EVERY_NANOS = 1_000_000_000;
  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

  /** A member answers this linearizable read only when it has all acknowledged changes. */
  private static final RangeRequest READ =
      RangeRequest.newBuilder()
          .setKey(ByteString.copyFromUtf8("health"))
          .setCountOnly(true)
          .build();

  private SnapshotCommands() {}

  static List<CliCommand> all() {
    return List.of(
        CliCommand.of(
            "snapshot save",
            "<filename>",
            "Saves a backup of a running member's state",
            SnapshotCommands::save,
            Flag.toggle(
                "allow-stale",
                "save the state of a member that has no leader or is behind; it may lack the"
                    + " latest changes")),
        CliCommand.of(
                "snapshot status",
                "<filename>",
                "Verifies a backup and shows its revision and size",
                SnapshotCommands::status)
            .withTable(),
        RestoreCommand.command());
  }

  private static void save(Invocation call) throws InterruptedException {
    Path file = Path.of(call.argument("snapshot save expects one argument"));
    if (Files.isDirectory(file)) {
      throw CommandException.failed(file + ": this is a directory; specify the output file");
    }
    Iterator<Source> sources = sources(call).iterator();
    boolean allowsStale = call.flags().isSet("allow-stale");
    long deadlineNanos = call.clocks().nanoTime() + call.settings().commandTimeout().toNanos();
    WireException first = null;
    while (true) {
      Source source = sources.next();
      if (call.settings().endpoints().size() > 1) {
        call.note("Saving from " + source.endpoint());
      }
      try {
        if (!allowsStale) {
          awaitUpToDate(call, source, deadlineNanos);
        }
        save(call, source.endpoint(), file);
        if (allowsStale && source.status() != null && source.status().getLeader() == 0) {
          call.note(
              "Warning: "
                  + source.endpoint()
                  + " has no leader, so the backup may lack the latest changes");
        }
        call.print("Snapshot saved at " + file + "\n");
        return;
      } catch (WireException e) {
        if (first != null || sources.hasNext()) {
          call.note(source.endpoint() + ": " + e.getMessage());
        }
        // The best source comes first, so its failure says most.
        first = first == null ? e : first;
        if (!sources.hasNext()) {
          throw first;
        }
      }
    }
  }

  /** Retries until the deadline, so that an election does not fail a scheduled backup. */
  private static void awaitUpToDate(Invocation call, Source source, long deadlineNanos)
      throws InterruptedException {
    while (true) {
      try {
        call.wire().callAt(source.endpoint(), KVGrpc.getRangeMethod(), READ);
        return;
      } catch (WireException e) {
        if (e.code() != Status.Code.UNAVAILABLE && e.code() != Status.Code.DEADLINE_EXCEEDED) {
          // The alarm CORRUPT, for one, refuses reads but no backups.
          return;
        } else if (source.status() == null) {
          throw e;
        } else if (call.clocks().nanoTime() - deadlineNanos >= 0) {
          throw e.withAdvice(
              "the member may lack the latest changes. To save its state anyway, add --allow-stale");
        }
      }
      call.clocks().pause(RETRY_PAUSE);
    }
  }

  /** Pairs an endpoint with its status; null if it reported none. */
  private record Source(String endpoint, @Nullable StatusResponse status) {
    /**
     * Followers come first, since a backup loads a member's disk; members without a leader may be
     * stale.
     */
    int rank() {
      if (status == null) {
        return 3;
      }
      return status.getLeader() == 0
          ? 2
          : status.getLeader() == status.getHeader().getMemberId() ? 1 : 0;
    }

    long appliedIndex() {
      return status == null ? 0 : status.getRaftAppliedIndex();
    }
  }

  /** Returns the endpoints, the most suitable first. Refuses endpoints of different clusters. */
  private static List<Source> sources(Invocation call) throws InterruptedException {
    List<Source> sources = new ArrayList<>();
    List<String> answering = new ArrayList<>();
    for (String endpoint : call.settings().endpoints()) {
      try {
        sources.add(new Source(endpoint, MemberCommands.statusAt(call, endpoint)));
        answering.add(endpoint);
      } catch (WireException e) {
        sources.add(new Source(endpoint, null));
      }
    }
    call.wire()
        .strangers(answering)
        .forEach(
            (endpoint, problem) -> {
              throw CommandException.failed(
                  "endpoint "
                      + endpoint
                      + ": "
                      + problem
                      + "; all --endpoints must belong to the same cluster");
            });
    sources.sort(
        Comparator.comparingInt(Source::rank).thenComparingLong(source -> -source.appliedIndex()));
    return sources;
  }

  private static void save(Invocation call, String endpoint, Path file)
      throws InterruptedException {
    Duration most =
        call.flags().has("command-timeout") ? call.flags().duration("command-timeout") : null;
    SnapshotRequest request = SnapshotRequest.getDefaultInstance();
    Iterator<SnapshotResponse> parts =
        call.wire().answers(endpoint, MaintenanceGrpc.getSnapshotMethod(), request, most);
    // A refusal comes before a file is made.
    boolean unused = parts.hasNext();
    try {
      BackupFile.write(file, out -> receive(call, parts, out));
    } catch (IOException e) {
      throw FileErrors.failure(file, e);
    }
  }

  /** Reports progress every 10%, at a limited rate. */
  private static void receive(Invocation call, Iterator<SnapshotResponse> parts, OutputStream out)
      throws IOException {
    long saved = 0;
    long tenths = 0;
    long saidNanos = call.clocks().nanoTime();
    while (parts.hasNext()) {
      SnapshotResponse part = parts.next();
      part.getBlob().writeTo(out);
      saved += part.getBlob().size();
      long all = saved + part.getRemainingBytes();
      long nowNanos = call.clocks().nanoTime();
      if (all > 0 && saved * TENTHS / all > tenths && nowNanos - saidNanos > LINE_EVERY_NANOS) {
        tenths = saved * TENTHS / all;
        saidNanos = nowNanos;
        call.note("Received " + GoText.size(saved) + " of " + GoText.size(all));
      }
    }
  }

  private static void status(Invocation call) {
    Path file = Path.of(call.argument("snapshot status requires exactly one argument"));
    try (ProgressReport progress = ProgressReport.start(call);
        BackupInput input = BackupInput.open(file, progress)) {
      progress.stage("Verifying " + file);
      call.print(call.printer().backup(FileStatus.of(input.path())));
      if (!Digest.isExpected(Files.size(input.path()))) {
        call.note("Warning: " + file + " has no checksum, so only its structure was verified");
      }
    } catch (IOException e) {
      throw FileErrors.failure(file, e);
    }
  }
}
