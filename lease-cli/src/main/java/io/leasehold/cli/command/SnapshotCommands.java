package io.leasehold.cli.command;

import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.SnapshotRequest;
import io.leasehold.api.etcdserverpb.SnapshotResponse;
import io.leasehold.backup.BackupFile;
import io.leasehold.backup.FileStatus;
import io.leasehold.cli.output.GoText;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;

/** Implements the {@code snapshot} commands, except {@link RestoreCommand}. */
final class SnapshotCommands {
  private static final int TENTHS = 10;
  private static final long LINE_EVERY_NANOS = 1_000_000_000;

  private SnapshotCommands() {}

  static List<CliCommand> all() {
    return List.of(
        CliCommand.of(
            "snapshot save",
            "<filename>",
            "Saves a backup of a running member's state",
            SnapshotCommands::save),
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
    List<String> endpoints = call.settings().endpoints();
    if (endpoints.size() != 1) {
      throw CommandException.badArguments(
          "snapshot must be requested to one selected node, not multiple " + endpoints);
    }
    Duration most =
        call.flags().has("command-timeout") ? call.flags().duration("command-timeout") : null;
    SnapshotRequest request = SnapshotRequest.getDefaultInstance();
    Iterator<SnapshotResponse> parts =
        call.wire().answers(endpoints.get(0), MaintenanceGrpc.getSnapshotMethod(), request, most);
    // A refusal comes before a file is made.
    boolean unused = parts.hasNext();
    try {
      BackupFile.write(file, out -> receive(call, parts, out));
    } catch (IOException e) {
      throw failure(file, e);
    }
    call.print("Snapshot saved at " + file + "\n");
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
        call.terminal().err().println(GoText.size(saved) + " of " + GoText.size(all));
      }
    }
  }

  private static void status(Invocation call) {
    Path file = Path.of(call.argument("snapshot status requires exactly one argument"));
    try {
      call.print(call.printer().backup(FileStatus.of(file)));
    } catch (IOException e) {
      throw failure(file, e);
    }
  }

  /** Returns the exception for a file that cannot be written or read. */
  static CommandException failure(Path file, IOException e) {
    return CommandException.failed(
        file + ": " + (e instanceof NoSuchFileException ? "no such file" : e.getMessage()));
  }
}
