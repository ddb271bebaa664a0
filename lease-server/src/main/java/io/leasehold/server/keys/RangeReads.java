package io.leasehold.server.keys;

import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.api.etcdserverpb.TxnResponse;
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
import io.leasehold.server.auth.AuditLog;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.FramedAnswer;
import io.leasehold.server.call.KeyAnswer;
import io.leasehold.server.call.ResponseHeaders;
import io.leasehold.server.memory.AnswerShare;
import io.leasehold.server.memory.UsableHeap;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers ranges and read-only transactions from a view: at once if they fit in memory, or else in
 * parts. Any reading thread.
 */
final class RangeReads {
  private static final Logger LOG = LoggerFactory.getLogger(RangeReads.class);

  /** A part is in memory up to three times, and may have a large value beyond its size. */
  private static final long HEAP_BYTES_PER_TRANSFER = 32 << 20;

  /** What a message of RangeStream adds to its part. */
  private static final long ENVELOPE_BYTES = 8;

  private static final int TRANSFERS_MAX = 64;
  private static final Duration IDLE_MAX = Duration.ofSeconds(30);

  private final ReadMemory memory;
  private final RecentQueues queues = new RecentQueues();
  private final RangeTransfers transfers;
  private final ResponseHeaders headers;
  private final LogThrottle refusals;

  RangeReads(ReplicatedState state, Executor readers, ResponseHeaders headers, NanoClock clock) {
    int transfersMax =
        (int) Math.min(TRANSFERS_MAX, 1 + UsableHeap.bytes() / HEAP_BYTES_PER_TRANSFER);
    this.memory = ReadMemory.ofHeap(Runtime.getRuntime().maxMemory());
    this.transfers =
        new RangeTransfers(state::openKeys, readers, headers::at, transfersMax, IDLE_MAX);
    this.headers = headers;
    this.refusals = new LogThrottle(clock::nanoTime);
  }

  /**
   * @param frames null if the call cannot be answered in parts
   */
  void range(
      KeyView view,
      RangeQuery query,
      KeyAnswer<RangeResponse> answer,
      @Nullable FramedAnswer frames) {
    // An answer that fits does not wait behind slow readers.
    boolean prefersParts =
        frames != null && query.isInOrderOfKeys() && transfers.hasRoom(frames.connection());
    try (ReadMemory.Share share = prefersParts ? memory.smallShare() : memory.share()) {
      TxnOpResult.Range found = RangeQueries.answer(queues.viewFor(view, query), query, share);
      RangeResponse whole =
          found == null ? null : KeyMessages.rangeResponse(found, headers.at(view.revision()));
      if (whole != null && answer.share().reserve(whole.getSerializedSize())) {
        answer.send(whole);
      } else if (whole != null && (frames == null || !query.isInOrderOfKeys())) {
        answer.fail(EtcdError.TOO_MANY_REQUESTS);
      } else if (frames == null || !query.isInOrderOfKeys()) {
        refuse(
            answer,
            share,
            (frames == null ? "a range as JSON, " : "a sorted range, ")
                + AuditLog.nameOf(query.range()));
      } else {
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
    }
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

  void transaction(KeyView view, Transaction txn, KeyAnswer<TxnResponse> answer) {
    try (ReadMemory.Share share = memory.share()) {
      TxnOutcome read = KeySpace.read(view, txn, share);
      if (read instanceof TxnOutcome.Ran ran) {
        answer.send(KeyMessages.txnResponse(ran.result(), headers.at(view.revision())));
      } else if (read instanceof TxnOutcome.Refused refused
          && refused.why() != KeyRefusal.TOO_LARGE) {
        answer.refuse(EtcdError.of(refused.why()));
      } else {
        refuse(answer, share, "a transaction");
      }
    }
  }

  private void refuse(KeyAnswer<?> answer, ReadMemory.Share share, String what) {
    warn(
        what,
        "such answers share "
            + (memory.bytesMax() >> 20)
            + " MiB, an eighth of the heap; use a limit, a plain range over gRPC, or a larger heap");
    answer.refuse(share.refusal());
  }

  /** Logs why a request is too large. Its client gets only etcd's text, which programs compare. */
  void warn(String what, String why) {
    long others = refusals.next();
    if (others != LogThrottle.SILENT) {
      LOG.warn("refused {}: {}{}", what, why, LogThrottle.suppressed(others));
    }
  }
}
