package io.leasehold.cli.command;

import static io.leasehold.cli.command.CommandException.failed;

import io.leasehold.api.v1.LogRequest;
import io.leasehold.api.v1.LogResponse;
import io.leasehold.api.v1.MembersGrpc;
import io.leasehold.backup.Restore;
import io.leasehold.cli.flag.Flag;
import io.leasehold.cli.wire.StartingMembers;
import io.leasehold.cli.wire.WireException;
import io.leasehold.core.state.MemberRecord;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.core.text.Words;
import io.leasehold.raft.RaftStartException;
import io.leasehold.raft.ReplicaMaintenance.LogPosition;
import io.leasehold.raft.start.QuorumLossRecovery;
import io.leasehold.raft.time.SecureRandomSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code recover}, which starts a new cluster from a survivor of a lost majority. It
 * first shows which survivor is most up to date. One instance per run.
 */
final class RecoverCommand {
  private static final String ROOT = "root";

  private final Invocation call;
  private final QuorumLossRecovery survivor;

  /** The other members that answer. */
  private final List<LogResponse> running = new ArrayList<>();

  private RecoverCommand(Invocation call, QuorumLossRecovery survivor) {
    this.call = call;
    this.survivor = survivor;
  }

  static CliCommand command() {
    return CliCommand.of(
            "recover",
            "",
            "Starts a new cluster from a stopped member's data after permanent loss of quorum",
            RecoverCommand::run,
            Flag.text("data-dir", "", "data directory of the stopped member"),
            Flag.text(
                "lost",
                "",
                "comma-separated members to treat as lost even if their addresses accept connections"),
            NewClusterStart.lockDelayFlag(),
            new Flag(
                "dry-run",
                ' ',
                Flag.Kind.SWITCH,
                "true",
                "only show the plan; use --dry-run=false to execute it"))
        .withEngine();
  }

  private static void run(Invocation call) throws InterruptedException {
    call.arguments(0, 0, "recover command takes no arguments");
    String directory = call.flags().text("data-dir");
    if (directory.isEmpty()) {
      throw CommandException.badArguments(
          "recover needs --data-dir, the data directory of a stopped member");
    }
    Path data = Path.of(directory);
    boolean isDryRun = call.flags().isSet("dry-run");
    try {
      requireOwner(data);
      if (QuorumLossRecovery.isUnfinished(data)) {
        finish(call, data, isDryRun);
        return;
      }
      try (QuorumLossRecovery survivor = QuorumLossRecovery.open(data)) {
        new RecoverCommand(call, survivor).recover(isDryRun);
      }
    } catch (RaftStartException e) {
      throw failed(String.valueOf(e.getMessage()));
    } catch (IOException | StateStoreException e) {
      throw failed(
          data
              + ": "
              + (e instanceof IOException failure ? FileErrors.text(failure) : e.getMessage()));
    }
  }

  /** The member could not read files that another user creates in its directory. */
  private static void requireOwner(Path data) throws IOException {
    if (!Files.isDirectory(data)) {
      throw failed(data + ": no such directory");
    }
    String owner = Files.getOwner(data).getName();
    if (ROOT.equals(System.getProperty("user.name")) && !ROOT.equals(owner)) {
      throw failed(data + " belongs to " + owner + "; run this command as that user");
    }
  }

  private static void finish(Invocation call, Path data, boolean isDryRun)
      throws RaftStartException {
    if (isDryRun) {
      call.print(
          data
              + ": a recovery was interrupted. To finish it, run this again with --dry-run=false.\n");
      return;
    }
    QuorumLossRecovery.finish(data);
    call.print("Finished the interrupted recovery. Start the member as before.\n");
  }

  private void recover(boolean isDryRun)
      throws InterruptedException, IOException, RaftStartException {
    Duration lockDelay = NewClusterStart.lockDelay(call.flags());
    if (Files.exists(survivor.former())) {
      throw failed(
          survivor.former()
              + " contains the data from before an earlier recovery; move it elsewhere first");
    }
    askOthers();
    requireNoMajority();
    requireMostKnown();
    if (!survivor.knowsMembers() && call.flags().text("lost").isBlank()) {
      throw failed(
          survivor.name()
              + " has copied only the start of the log, and may not know the current members. Start it to let it catch up, or use another member or a backup; if all others are permanently lost, name them with --lost");
    }
    String name = survivor.name();
    call.print(outlook());
    if (survivor.hasLostData()) {
      call.print(
          name
              + " has lost a part of its data, so acknowledged writes may be missing. A backup or another member may have more.\n");
    }
    if (survivor.syncedIndex() > survivor.lastIndex()) {
      call.print(
          "Its log once reached index %d, but cannot be read after index %d.\n"
              .formatted(survivor.syncedIndex(), survivor.lastIndex()));
    }
    if (isDryRun) {
      call.print("Nothing was changed. To recover, run this again with --dry-run=false.\n");
      return;
    }
    Restore.Result result =
        Restore.survivor(survivor, lockDelay, call.clocks().wallMillis(), new SecureRandomSource());
    call.print(
        """

        Done. Make sure that the other members are stopped, then start %s with its usual settings; it serves without
        them. Start the other members one at a time, each with an empty data directory and --replace-member true.
        Move their old directories aside, and keep them until the cluster is healthy.
        Every member needs --initial-cluster-token %s, as before.
        The old data is in %s; delete it once the cluster is healthy.
        %s"""
            .formatted(
                name, survivor.token(), survivor.former(), NewClusterStart.describe(result)));
  }

  /** Returns what would be kept, and what lost. */
  private String outlook() throws RaftStartException {
    long uncertain = survivor.lastIndex() - survivor.appliedIndex();
    return "\n%1$s can start a new cluster from its log, up to index %2$d.\n"
            .formatted(survivor.name(), survivor.lastIndex())
        + (uncertain == 0
            ? ""
            : "%s may not have been committed, but will be kept.\n"
                .formatted(
                    uncertain == 1
                        ? "The last entry"
                        : "The last " + Words.count(uncertain, "entry", "entries")))
        + (survivor.names().size() == 1 && survivor.knowsMembers()
            ? ""
            : "Writes that the other members committed without %s will be lost.\n"
                .formatted(survivor.name()));
  }

  /** Prints how much of the log each member holds, as far as that can be found out. */
  private void askOthers() throws InterruptedException {
    for (String name : survivor.names()) {
      if (name.equals(survivor.name())) {
        print(name, survivor.lastTerm(), survivor.lastIndex(), survivor.appliedIndex());
        continue;
      }
      LogResponse answer = ask(name);
      if (answer == null) {
        call.print(name + ": no response\n");
      } else {
        running.add(answer);
        print(name, answer.getLastTerm(), answer.getLastIndex(), answer.getAppliedIndex());
      }
    }
  }

  private void print(String name, long term, long index, long applied) {
    call.print(
        "%s: last index %d, term %d, applied index %d\n"
            .formatted(
                name.equals(survivor.name()) ? name + " (this member)" : name,
                index,
                term,
                applied));
  }

  private @Nullable LogResponse ask(String name) throws InterruptedException {
    boolean mayRun = false;
    for (MemberRecord member : survivor.members()) {
      for (String url : member.name().equals(name) ? member.clientUrls() : List.<String>of()) {
        try {
          LogResponse answer =
              call.wire().callAt(url, MembersGrpc.getLogMethod(), LogRequest.getDefaultInstance());
          // An address such as localhost may lead to a different member.
          if (answer.getMember().equals(name)) {
            return answer;
          }
        } catch (WireException e) {
          call.terminal().err().println(url + ": " + e.getMessage());
          boolean hasNoLog = StartingMembers.isWaitingWithoutLog(String.valueOf(e.getMessage()));
          mayRun |= !e.isUnreachable() && !hasNoLog;
        }
      }
    }
    String lost = call.flags().text("lost");
    if (mayRun && !List.of(lost.split(" *, *", -1)).contains(name)) {
      throw failed(
          "%s may be running, but its log could not be read. If it needs credentials, add --user, or --cacert, --cert and --key; if it is permanently lost, add --lost %s"
              .formatted(name, lost.isBlank() ? name : lost + "," + name));
    }
    return null;
  }

  private void requireNoMajority() throws RaftStartException {
    for (LogResponse other : running) {
      if (!other.getLeader().isEmpty()) {
        throw failed(
            other.getLeader()
                + " is the leader, so the cluster has a quorum and needs no recovery");
      }
    }
    int votes = countVotes();
    int members = survivor.names().size();
    if (votes > members / 2) {
      throw failed(
          "no recovery is needed: start %s, and a quorum (%d of %d) will be running"
              .formatted(survivor.name(), votes, members));
    }
  }

  /**
   * Counts the votes that the best candidate would get, and prints why the other members give none.
   */
  private int countVotes() throws RaftStartException {
    List<LogResponse> members = new ArrayList<>(running);
    members.add(0, ownLog());
    LogPosition bestCandidate =
        members.stream()
            .filter(member -> member.getMissingIndex() == 0 && member.getWithheldVote().isEmpty())
            .map(member -> new LogPosition(member.getLastTerm(), member.getLastIndex()))
            .reduce(LogPosition.NONE, LogPosition::max);
    int votes = 0;
    for (LogResponse member : members) {
      String withheld = withheldVote(member, bestCandidate);
      if (withheld.isEmpty()) {
        votes++;
      } else {
        call.print(member.getMember() + " does not vote: " + withheld + "\n");
      }
    }
    return votes;
  }

  /** Returns why a member would not vote for a candidate; empty if it would. */
  private static String withheldVote(LogResponse member, LogPosition candidate) {
    if (member.getMissingIndex() == 0) {
      return member.getWithheldVote();
    }
    LogPosition missing = new LogPosition(member.getMissingTerm(), member.getMissingIndex());
    return candidate.isBefore(missing)
        ? "it had synced or applied "
            + missing
            + ", and no available member has that entry in its log"
        : "";
  }

  /** Returns what the survivor would report if it were running. */
  private LogResponse ownLog() throws RaftStartException {
    LogPosition missing = Objects.requireNonNullElse(survivor.missingEntry(), LogPosition.NONE);
    return LogResponse.newBuilder()
        .setMember(survivor.name())
        .setLastTerm(survivor.lastTerm())
        .setLastIndex(survivor.lastIndex())
        .setMissingTerm(missing.term())
        .setMissingIndex(missing.index())
        .setWithheldVote(Objects.requireNonNullElse(survivor.withheldVote(), ""))
        .build();
  }

  private void requireMostKnown() {
    String newest = survivor.name();
    LogPosition last = new LogPosition(survivor.lastTerm(), survivor.lastIndex());
    for (LogResponse other : running) {
      LogPosition its = new LogPosition(other.getLastTerm(), other.getLastIndex());
      if (last.isBefore(its)) {
        newest = other.getMember();
        last = its;
      }
    }
    if (!newest.equals(survivor.name())) {
      throw failed(
          "%s has a newer log; stop it, and run this command on its data directory instead"
              .formatted(newest));
    }
  }
}
