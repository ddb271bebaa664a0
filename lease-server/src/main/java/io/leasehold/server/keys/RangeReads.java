package io.leasehold.server.keys;

import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.api.etcdserverpb.TxnResponse;
import io.leasehold.core.key.AnswerBudget;
import io.leasehold.core.key.KeyRefusal;
import io.leasehold.core.key.KeySpace;
import io.leasehold.core.key.KeyView;
import io.leasehold.core.key.RangeCursor;
import io.leasehold.core.key.RangeQueries;
import io.leasehold.core.key.RangeQuery;
import io.leasehold.core.key.RecentQueues;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOpResult;
import io.leasehold.core.key.TxnOutcome;
import io.leasehold.core.time.NanoClock;
import io.leasehold.net.LogThrottle;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.raft.memory.MemoryPlan;
import io.leasehold.server.auth.AuditLog;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.FramedAnswer;
import io.leasehold.server.call.KeyAnswer;
import io.leasehold.server.call.ResponseHeaders;
import io.leasehold.server.memory.AnswerShare;
import io.leasehold.server.memory.ReadTurn;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers ranges and read-only transactions from a view: at once if they fit in memory, or else in
 * parts or after a wait. Any reading thread.
 */
final class RangeReads {
  private static final Logger LOG = LoggerFactory.getLogger(RangeReads.class);

  private static final MemoryPlan PLAN = MemoryPlan.CURRENT;

  /** What a message of RangeStream adds to its part. */
  private static final long ENVELOPE_BYTES = 8;

  private static final Duration IDLE_MAX = Duration.ofSeconds(30);

  private final RecentQueues queues = new RecentQueues();
  private final RangeTransfers transfers;
  private final ResponseHeaders headers;
  private final LogThrottle refusals;

  RangeReads(ReplicatedState state, Executor readers, ResponseHeaders headers, NanoClock clock) {
    this.transfers =
        new RangeTransfers(state::openKeys, readers, headers::at, PLAN.rangeTransfers(), IDLE_MAX);
    this.headers = headers;
    this.refusals = new LogThrottle(clock::nanoTime);
  }

  /**
   * @param frames null if the call cannot be answered in parts
   */
  void range(
      KeyView view,
      RangeQuery query,
      ReadTurn turn,
      KeyAnswer<RangeResponse> answer,
      @Nullable FramedAnswer frames) {
    if (frames != null && query.isInOrderOfKeys()) {
      wholeOrInParts(view, query, turn, answer, frames);
      return;
    }
    RangeResponse whole = build(view, query, turn.budget(PLAN.singleReadBytes()));
    if (whole == null) {
      String kind = frames == null ? "a range as JSON, " : "a sorted range, ";
      waitOrRefuse(turn, answer, kind + AuditLog.nameOf(query.range()));
    } else if (turn.reserveOrWait(whole.getSerializedSize())) {
      answer.send(whole);
    }
  }

  private void wholeOrInParts(
      KeyView view,
      RangeQuery query,
      ReadTurn turn,
      KeyAnswer<RangeResponse> answer,
      FramedAnswer frames) {
    // An answer that fits does not wait behind slow readers.
    long bytesMax =
        transfers.hasRoom(frames.connection()) ? PLAN.wholeRangeBytes() : PLAN.singleReadBytes();
    RangeResponse whole = build(view, query, turn.budget(bytesMax));
    if (whole != null && answer.share().reserve(whole.getSerializedSize())) {
      answer.send(whole);
      return;
    }
    Runnable tooLarge =
        () -> {
          warn(
              "a range, " + AuditLog.nameOf(query.range()),
              "one message has at most 2 GiB; use a limit, or RangeStream");
          answer.refuse(EtcdError.REQUEST_TOO_LARGE);
        };
    answer.share().markInParts();
    transfers.start(query, new RangeSink.Frames(frames, answer, tooLarge));
  }

  /** Returns null if the budget does not suffice. */
  private @Nullable RangeResponse build(KeyView view, RangeQuery query, AnswerBudget budget) {
    TxnOpResult.Range found = RangeQueries.answer(queues.viewFor(view, query), query, budget);
    return found == null ? null : KeyMessages.rangeResponse(found, headers.at(view.revision()));
  }

  /** A range of one part does not wait behind large ones. */
  void stream(KeyView view, RangeQuery query, RangeSink sink, AnswerShare share) {
    RangeCursor cursor = new RangeCursor(view, query);
    RangeResponse first =
        KeyMessages.rangeResponse(
            cursor.next(RangeTransfers.PART_BYTES), headers.at(view.revision()));
    if (cursor.hasNext() || !share.reserve(first.getSerializedSize() + ENVELOPE_BYTES)) {
      share.markInParts();
      transfers.start(query, sink);
    } else {
      var unused = sink.send(first, true);
    }
  }

  void transaction(KeyView view, Transaction txn, ReadTurn turn, KeyAnswer<TxnResponse> answer) {
    TxnOutcome read = KeySpace.read(view, txn, turn.budget(PLAN.singleReadBytes()));
    if (read instanceof TxnOutcome.Ran ran) {
      TxnResponse whole = KeyMessages.txnResponse(ran.result(), headers.at(view.revision()));
      if (turn.reserveOrWait(whole.getSerializedSize())) {
        answer.send(whole);
      }
    } else if (read instanceof TxnOutcome.Refused refused
        && refused.why() != KeyRefusal.TOO_LARGE) {
      answer.refuse(EtcdError.of(refused.why()));
    } else {
      waitOrRefuse(turn, answer, "a transaction");
    }
  }

  private void waitOrRefuse(ReadTurn turn, KeyAnswer<?> answer, String what) {
    if (turn.waitIfCrowded()) {
      return;
    }
    warn(
        what,
        "such an answer may take "
            + (PLAN.singleReadBytes() >> 20)
            + " MiB, an eighth of the heap; use a limit, a plain range over gRPC, or a larger heap");
    answer.refuse(EtcdError.REQUEST_TOO_LARGE);
  }

  /** Logs why a request is too large. Its client gets only etcd's text, which programs compare. */
  void warn(String what, String why) {
    long others = refusals.next();
    if (others != LogThrottle.SILENT) {
      LOG.warn("refused {}: {}{}", what, why, LogThrottle.suppressed(others));
    }
  }
}
