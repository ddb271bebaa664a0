package io.leasehold.server.forward;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.RequestId;
import io.leasehold.core.log.ProposalResult.Rejection;
import io.leasehold.raft.codec.CorruptEntryException;
import io.leasehold.raft.codec.EntryCodec;
import io.leasehold.raft.proto.v1.CommandBatch;
import io.leasehold.raft.proto.v1.CommandRefusals;
import io.leasehold.server.route.LeaderOperations;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends the commands that followers forward, and drops those that were sent twice. A follower
 * sends a command again when its stream broke.
 *
 * <p>Any thread; the lock is never held during outside calls.
 */
final class CommandDeduplicator {
  private static final Logger LOG = LoggerFactory.getLogger(CommandDeduplicator.class);

  /**
   * Maximum sender processes tracked; the most recent are kept. Each member has one; the others
   * have exited and never resend.
   */
  private static final int SENDERS_MAX = 256;

  private record SenderId(long member, long start) {}

  /** What one process of another member has sent. */
  private static final class Sender {
    /** The numbers that were appended, or are about to be, and may be resent. */
    private final TreeSet<Long> appended = new TreeSet<>();

    /** No lower number is resent; one that still arrives was delayed in transit. */
    private long oldest;

    private AnswerQueue<CommandRefusals> refusals;

    Sender(AnswerQueue<CommandRefusals> refusals) {
      this.refusals = refusals;
    }
  }

  @GuardedBy("this")
  private final Map<SenderId, Sender> senders = new LinkedHashMap<>(16, 0.75f, true);

  /**
   * Appends the commands of a batch, skipping duplicates.
   *
   * @param refusals returns refusals to the sender
   * @param leader this member, which reports to {@link #refused}
   * @return how many commands the batch has
   */
  int append(CommandBatch batch, AnswerQueue<CommandRefusals> refusals, LeaderOperations leader) {
    List<LoggedCommand> commands;
    try {
      commands = EntryCodec.read(batch.getCommands()).commands();
    } catch (CorruptEntryException e) {
      LOG.warn("forwarded commands cannot be read: {}", e.getMessage());
      return 0;
    }
    for (LoggedCommand command : firstOf(commands, batch.getOldestRequest(), refusals)) {
      leader.append(command, batch.getTerm());
    }
    return commands.size();
  }

  /** Returns the commands that have not come before. */
  private synchronized List<LoggedCommand> firstOf(
      List<LoggedCommand> commands, long oldest, AnswerQueue<CommandRefusals> refusals) {
    List<LoggedCommand> first = new ArrayList<>(commands.size());
    for (LoggedCommand command : commands) {
      RequestId request = command.request();
      Sender sender = sender(request, refusals);
      sender.refusals = refusals;
      if (oldest > sender.oldest) {
        sender.oldest = oldest;
        sender.appended.headSet(oldest).clear();
      }
      if (request.number() >= sender.oldest && sender.appended.add(request.number())) {
        first.add(command);
      }
    }
    return first;
  }

  @GuardedBy("this")
  private Sender sender(RequestId request, AnswerQueue<CommandRefusals> refusals) {
    Sender sender =
        senders.computeIfAbsent(
            new SenderId(request.member(), request.start()), id -> new Sender(refusals));
    if (senders.size() > SENDERS_MAX) {
      senders.remove(senders.keySet().iterator().next());
    }
    return sender;
  }

  /** Reports that a command was not appended. It may be sent again. */
  void refused(RequestId request, Rejection why) {
    AnswerQueue<CommandRefusals> refusals = forget(request);
    if (refusals != null) {
      CommandRefusals.Builder refusal = CommandRefusals.newBuilder();
      long number = request.number();
      CommandRefusals.Builder filled =
          switch (why) {
            case NO_SPACE -> refusal.addNoSpace(number);
            case NO_LEASE_MEMORY -> refusal.addNoSpace(number).addNoLeaseMemory(number);
            case NOT_LEADER, OVERLOADED, STOPPING -> refusal.addNotNow(number);
          };
      refusals.add(filled.build());
    }
  }

  /**
   * Forgets a request, so that it may be appended again; returns the queue of refusals for its
   * sender.
   */
  private synchronized @Nullable AnswerQueue<CommandRefusals> forget(RequestId request) {
    Sender sender = senders.get(new SenderId(request.member(), request.start()));
    if (sender == null) {
      return null;
    }
    sender.appended.remove(request.number());
    return sender.refusals;
  }
}
