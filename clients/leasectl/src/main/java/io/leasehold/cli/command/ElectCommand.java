package io.leasehold.cli.command;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.RangeRequest.SortOrder;
import io.leasehold.api.etcdserverpb.RangeRequest.SortTarget;
import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.api.etcdserverpb.WatchCreateRequest;
import io.leasehold.api.etcdserverpb.WatchResponse;
import io.leasehold.api.mvccpb.KeyValue;
import io.leasehold.cli.command.KeyRequests.Range;
import io.leasehold.cli.flag.Flag;
import io.leasehold.cli.lock.Signals;
import io.leasehold.cli.output.InsightPrinter;
import io.leasehold.cli.process.RawText;
import io.leasehold.cli.wire.LeaderReader;
import io.leasehold.cli.wire.ResumingWatch;
import io.leasehold.client.Bytes;
import io.leasehold.client.Hold;
import io.leasehold.client.LeadOptions;
import io.leasehold.client.Leadership;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Priority;
import io.leasehold.client.UnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/** Implements {@code elect}, which campaigns in an election or reports its leader. */
final class ElectCommand {
  private ElectCommand() {}

  static CliCommand command() {
    return CliCommand.of(
        "elect",
        "<election-name> [proposal]",
        "Campaigns in an election and leads until interrupted, or shows the leader",
        ElectCommand::run,
        Flag.toggle("listen", "print each leader instead of campaigning").letter('l'),
        Flag.seconds(
            "ttl",
            "60",
            "lease TTL in seconds; if this process crashes, it stays leader for up to this long"),
        Flag.number(
            "priority",
            "",
            "priority of this candidate; after twice the TTL, it asks a leader with a lower"
                + " priority to hand over. It campaigns again if it has to hand over itself"));
  }

  private static void run(Invocation call) throws InterruptedException {
    List<String> arguments =
        call.arguments(
            1, 2, "elect takes one election name argument and an optional proposal argument");
    boolean isListening = call.flags().isSet("listen");
    if (isListening && arguments.size() == 2) {
      throw CommandException.badArguments("proposal given but -l is set");
    }
    if (!isListening && arguments.size() == 1) {
      throw CommandException.badArguments("no proposal argument but -l not set");
    }
    if (isListening) {
      listen(call, arguments.get(0));
    } else {
      campaign(call, arguments.get(0), arguments.get(1));
    }
  }

  private static void campaign(Invocation call, String name, String proposal)
      throws InterruptedException {
    Duration ttl = call.flags().duration("ttl");
    if (name.isEmpty()) {
      throw CommandException.badArguments("the name of the election is empty");
    } else if (ttl.isZero()) {
      throw CommandException.badArguments("--ttl must be greater than zero");
    }
    boolean hasPriority = call.flags().has("priority");
    long level = hasPriority ? call.flags().number("priority") : 0;
    if (level < 0 || level > Integer.MAX_VALUE) {
      throw CommandException.badArguments("--priority must be from 0 to " + Integer.MAX_VALUE);
    }
    LeadOptions options =
        LeadOptions.defaults().ttl(ttl).value(proposal).priority(Priority.of((int) level));
    CompletableFuture<Void> exiting = new CompletableFuture<>();
    // An empty value means a signal.
    BlockingQueue<Optional<Hold>> terms = new LinkedBlockingQueue<>();
    Signals.hear(
        signal -> {
          exiting.complete(null);
          terms.add(Optional.empty());
        });
    try (LeaseClient client = call.client()) {
      Leadership leadership =
          reached(client)
              .lead(
                  name,
                  options,
                  hold -> {
                    terms.add(Optional.of(hold));
                    awaitEnd(hold, exiting);
                  });
      try {
        for (Optional<Hold> term = terms.take(); term.isPresent(); term = terms.take()) {
          Hold hold = term.get();
          if (hold.isHeld()) {
            print(call, name, hold.fencingToken());
          }
          awaitEnd(hold, exiting);
          if (!exiting.isDone()) {
            reportEnd(call, hold, hasPriority);
          }
        }
      } finally {
        exiting.complete(null);
        leadership.close();
      }
    }
  }

  /** Ignores the interrupt of a risk: like etcdctl, the command leads until its lease is lost. */
  private static void awaitEnd(Hold term, CompletableFuture<Void> exiting) {
    CompletableFuture.anyOf(term.lost(), term.handOverRequested(), exiting).join();
  }

  /** Fails unless the candidate campaigns again. Scripts take the exit for the end of the term. */
  private static void reportEnd(Invocation call, Hold term, boolean hasPriority) {
    if (!term.isHandOverRequested()) {
      throw new CommandException(
          ExitCode.LOST, "elect: session expired (the lease was lost: " + term.lost().join() + ")");
    }
    String given = term.handOverRequested().join().reason();
    String reason =
        InsightPrinter.plain("asked to hand over" + (given.isEmpty() ? "" : ": " + given));
    if (!hasPriority) {
      throw new CommandException(ExitCode.LOST, "elect: resigned (" + reason + ")");
    }
    call.note("Note: resigned, and campaigning again (" + reason + ")");
  }

  /** Returns the client, unless its endpoints are refused: a candidate would retry in silence. */
  private static LeaseClient reached(LeaseClient client) {
    try {
      var unused = client.cluster().members();
    } catch (UnavailableException e) {
      // The candidate waits for the cluster.
    }
    return client;
  }

  private static void print(Invocation call, String name, long token) throws InterruptedException {
    Range range = candidates(name);
    RangeRequest own =
        RangeRequest.newBuilder()
            .setKey(range.from())
            .setRangeEnd(range.end())
            .setMinCreateRevision(token)
            .setMaxCreateRevision(token)
            .build();
    RangeResponse answer = call.ask(KVGrpc.getRangeMethod(), own);
    // Other candidates are queued behind this one; report only this one.
    call.print(call.printer().found(answer.toBuilder().setCount(answer.getKvsCount()).build()));
  }

  private static Range candidates(String name) {
    return Range.prefix(ByteString.copyFromUtf8(name + "/"));
  }

  private static void listen(Invocation call, String name) throws InterruptedException {
    Range range = candidates(name);
    RangeRequest oldest =
        RangeRequest.newBuilder()
            .setKey(range.from())
            .setRangeEnd(range.end())
            .setSortTarget(SortTarget.CREATE)
            .setSortOrder(SortOrder.ASCEND)
            .build();
    LeaderReader leader =
        new LeaderReader(call.wire(), Bytes.copyOf(RawText.bytes(name).toByteArray()), oldest);
    KeyValue told = KeyValue.getDefaultInstance();
    while (true) {
      told = follow(call, leader, told);
    }
  }

  /** Prints each new leader until the watch misses changes; returns the last leader printed. */
  private static KeyValue follow(Invocation call, LeaderReader leader, KeyValue before)
      throws InterruptedException {
    KeyValue told = before;
    RangeResponse answer = leader.read();
    WatchCreateRequest request =
        WatchCreateRequest.newBuilder()
            .setKey(leader.oldestFirst().getKey())
            .setRangeEnd(leader.oldestFirst().getRangeEnd())
            .setStartRevision(answer.getHeader().getRevision() + 1)
            .build();
    try (ResumingWatch changes = new ResumingWatch(call.wire(), request)) {
      while (true) {
        if (answer.getKvsCount() > 0 && !answer.getKvs(0).equals(told)) {
          told = answer.getKvs(0);
          call.print(call.printer().found(answer));
        }
        WatchResponse change = changes.next();
        if (change.getCompactRevision() != 0
            || change.getCancelReason().equals(ResumingWatch.HISTORY_CHANGED)) {
          return told;
        }
        if (change.getCanceled()) {
          throw new CommandException(ExitCode.ENDED, "watch is canceled by the server");
        }
        answer = leader.read();
      }
    }
  }
}
