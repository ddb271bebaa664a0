package io.leasehold.server.keys;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.etcdserverpb.CompactionRequest;
import io.leasehold.api.etcdserverpb.CompactionResponse;
import io.leasehold.api.etcdserverpb.DeleteRangeRequest;
import io.leasehold.api.etcdserverpb.DeleteRangeResponse;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.PutResponse;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.api.etcdserverpb.RangeStreamResponse;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.api.etcdserverpb.TxnResponse;
import io.leasehold.core.auth.RequiredPermission;
import io.leasehold.core.auth.TxnPermissions;
import io.leasehold.core.auth.Verb;
import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.key.AnswerEstimate;
import io.leasehold.core.key.BranchResult;
import io.leasehold.core.key.KeyRefusal;
import io.leasehold.core.key.KeyView;
import io.leasehold.core.key.RangeQueries;
import io.leasehold.core.key.RangeQuery;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.core.key.TxnOpResult;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.FramedAnswer;
import io.leasehold.server.call.KeyAnswer;
import io.leasehold.server.call.ResponseHeaders;
import io.leasehold.server.memory.ReadTurn;
import io.leasehold.server.metrics.KeyMetrics;
import io.leasehold.server.metrics.KeyMetrics.Call;
import io.leasehold.server.quota.SpaceQuota;
import io.leasehold.server.route.RequestRouter;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Serves etcd's KV service. Writes go through the log. Reads are served locally, after a read
 * barrier unless the client accepts stale data.
 *
 * <p>Checks run on event loops, reads and large answers on the threads of {@link KeyReads}, the
 * other answers on the thread that has them.
 */
public final class KvService extends KVGrpc.KVImplBase {
  /** Largest response built on the apply thread: a few microseconds of work. */
  private static final long INLINE_BYTES_MAX = 16 * 1024;

  /** Overhead per key, besides its name and value. */
  private static final long KEY_OVERHEAD_BYTES = 32;

  private final ReplicatedState state;
  private final RequestRouter router;
  private final KvReader reader;
  private final RangeReads ranges;
  private final WriteAdmission admission;
  private final TransactionProposer transactions;
  private final KeyRequestCheck check;
  private final SpaceQuota quota;
  private final ResponseHeaders headers;

  private final KeyMetrics metrics;

  public KvService(
      ReplicatedState state,
      RequestRouter router,
      KvReader reader,
      KeyRequestCheck check,
      SpaceQuota quota,
      ResponseHeaders headers,
      KeyMetrics metrics,
      Executor largeRanges) {
    this.ranges = new RangeReads(state, largeRanges, headers, metrics::nanoTime);
    this.admission =
        new WriteAdmission(
            reader.reads(),
            router.memory(),
            metrics::nanoTime,
            why -> ranges.warn("a transaction", why));
    this.state = state;
    this.router = router;
    this.reader = reader;
    this.transactions = new TransactionProposer(state, router);
    this.check = check;
    this.quota = quota;
    this.headers = headers;

    this.metrics = metrics;
  }

  @Override
  public void range(RangeRequest request, StreamObserver<RangeResponse> observer) {
    KeyAnswer<RangeResponse> answer = answer(observer, Call.RANGE);
    FramedAnswer frames = FramedAnswer.current();
    read(request, answer, (view, query, turn) -> ranges.range(view, query, turn, answer, frames));
  }

  @Override
  public void rangeStream(RangeRequest request, StreamObserver<RangeStreamResponse> observer) {
    KeyAnswer<RangeStreamResponse> answer = answer(observer, Call.RANGE);
    RangeSink sink =
        new RangeSink.Messages((ServerCallStreamObserver<RangeStreamResponse>) observer, answer);
    if (KeyMessages.query(request).isInOrderOfKeys()) {
      read(
          request, answer, (view, query, turn) -> ranges.stream(view, query, sink, answer.share()));
    } else {
      answer.sendError(
          Status.UNIMPLEMENTED.withDescription("leasehold: RangeStream cannot sort; use Range"));
    }
  }

  private interface RangeRead {
    void run(KeyView view, RangeQuery query, ReadTurn turn);
  }

  private void read(RangeRequest request, KeyAnswer<?> answer, RangeRead read) {
    EtcdError error = check.range(request);
    if (error != null) {
      answer.refuse(error);
      return;
    }
    RangeQuery query = KeyMessages.query(request);
    reader.read(
        List.of(new RequiredPermission.Keys(Verb.READ, query.range())),
        request.getSerializable(),
        query.range().isSingle(),
        new ReadCall(request, answer, answer.share()),
        (view, turn) -> {
          KeyRefusal refusal = RangeQueries.refusal(view, query);
          if (refusal != null) {
            answer.refuse(EtcdError.of(refusal));
          } else {
            read.run(view, query, turn);
          }
        });
  }

  @Override
  public void put(PutRequest request, StreamObserver<PutResponse> observer) {
    KeyAnswer<PutResponse> answer = answer(observer, Call.PUT);
    EtcdError error = check.put(request);
    if (error == null && !quota.takes(request.getSerializedSize())) {
      error = EtcdError.NO_SPACE;
    }
    if (error != null) {
      answer.refuse(error);
      return;
    }
    transact(
        Transaction.of(KeyMessages.put(request)),
        answer,
        transacted ->
            KeyMessages.putResponse(
                (TxnOpResult.Put) transacted.result().results().get(0),
                headers.at(transacted.revision())));
  }

  @Override
  public void deleteRange(
      DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> observer) {
    KeyAnswer<DeleteRangeResponse> answer = answer(observer, Call.DELETE_RANGE);
    EtcdError error = check.deleteRange(request);
    if (error != null) {
      answer.refuse(error);
      return;
    }
    transact(
        Transaction.of(KeyMessages.deleteRange(request)),
        answer,
        transacted ->
            KeyMessages.deleteResponse(
                (TxnOpResult.DeleteRange) transacted.result().results().get(0),
                headers.at(transacted.revision())));
  }

  @Override
  public void txn(TxnRequest request, StreamObserver<TxnResponse> observer) {
    KeyAnswer<TxnResponse> answer = answer(observer, Call.TXN);
    EtcdError error = check.txn(request);
    if (error != null) {
      answer.refuse(error);
      return;
    }
    Transaction txn = KeyMessages.txn(request);
    if (txn.hasPut() && !quota.takes(request.getSerializedSize())) {
      answer.refuse(EtcdError.NO_SPACE);
    } else if (txn.isReadOnly()) {
      reader.read(
          TxnPermissions.of(txn),
          KeyMessages.isSerializable(request),
          readsSingleKeys(txn),
          new ReadCall(request, answer, answer.share()),
          (view, turn) -> ranges.transaction(view, txn, turn, answer));
    } else {
      transact(
          txn,
          answer,
          transacted ->
              KeyMessages.txnResponse(transacted.result(), headers.at(transacted.revision())));
    }
  }

  @Override
  public void compact(CompactionRequest request, StreamObserver<CompactionResponse> observer) {
    KeyAnswer<CompactionResponse> answer = answer(observer, Call.COMPACT);
    router.propose(
        Caller.current().identity(),
        new Command.Compact(request.getRevision()),
        answer.whenApplied(
            outcome -> {
              long revision = ((Outcome.Compacted) outcome).revision();
              CompactionResponse response =
                  CompactionResponse.newBuilder().setHeader(headers.at(revision)).build();
              if (request.getPhysical()) {
                state.whenPurged(
                    request.getRevision(),
                    isPurged -> {
                      if (isPurged) {
                        answer.send(response);
                      } else {
                        answer.fail(EtcdError.STOPPED);
                      }
                    });
              } else {
                answer.send(response);
              }
            }));
  }

  private <T> KeyAnswer<T> answer(StreamObserver<T> observer, Call call) {
    return new KeyAnswer<>(observer, call, metrics);
  }

  /** Reserves memory for the response first, since an applied write cannot be refused. */
  private <T> void transact(
      Transaction txn, KeyAnswer<T> answer, Function<Outcome.Transacted, T> response) {
    ClientIdentity client = Caller.current().identity();
    answer.share().markWrite();
    if (AnswerEstimate.isNeeded(txn)) {
      admission.admit(
          txn, readsSingleKeys(txn), answer, () -> propose(client, txn, answer, response));
    } else {
      propose(client, txn, answer, response);
    }
  }

  /** Proposes a transaction. A small response is sent from the thread that has the result. */
  private <T> void propose(
      ClientIdentity client,
      Transaction txn,
      KeyAnswer<T> answer,
      Function<Outcome.Transacted, T> response) {
    Consumer<Outcome> applied =
        outcome -> {
          Outcome.Transacted transacted = (Outcome.Transacted) outcome;
          if (bytes(transacted.result()) <= INLINE_BYTES_MAX) {
            answer.send(response.apply(transacted));
          } else {
            reader.reads().execute(() -> answer.send(response.apply(transacted)));
          }
        };
    transactions.propose(
        client,
        txn,
        answer.then(
            outcome -> {
              EtcdError refusal = EtcdError.refusal(outcome);
              if (refusal == EtcdError.REQUEST_TOO_LARGE) {
                ranges.warn("a transaction", "it reads or changes more than 64 MiB; split it");
              }
              if (refusal == null) {
                applied.accept(outcome);
              } else {
                answer.refuse(refusal);
              }
            }));
  }

  /** Returns whether a transaction reads only single keys. */
  private static boolean readsSingleKeys(Transaction txn) {
    return txn.comparisons().stream().allMatch(comparison -> comparison.range().isSingle())
        && readSingleKeys(txn.success())
        && readSingleKeys(txn.failure());
  }

  private static boolean readSingleKeys(List<TxnOp> operations) {
    for (TxnOp operation : operations) {
      boolean isSingle =
          switch (operation.type()) {
            case RANGE -> ((TxnOp.Range) operation).query().range().isSingle();
            case NESTED -> readsSingleKeys(((TxnOp.Nested) operation).txn());
            case DELETE_RANGE -> ((TxnOp.DeleteRange) operation).range().isSingle();
            case PUT -> true;
          };
      if (!isSingle) {
        return false;
      }
    }
    return true;
  }

  /** Returns the bytes of the keys and values in a result, roughly. */
  private static long bytes(BranchResult result) {
    long bytes = 0;
    for (TxnOpResult operation : result.results()) {
      if (operation instanceof TxnOpResult.Range range) {
        bytes += bytes(range.keyValues());
      } else if (operation instanceof TxnOpResult.DeleteRange delete) {
        bytes += bytes(delete.previous());
      } else if (operation instanceof TxnOpResult.Put put && put.previous() != null) {
        bytes += bytes(List.of(put.previous()));
      } else if (operation instanceof TxnOpResult.Nested nested) {
        bytes += bytes(nested.result());
      }
    }
    return bytes;
  }

  private static long bytes(List<VersionedKeyValue> keyValues) {
    long bytes = 0;
    for (VersionedKeyValue keyValue : keyValues) {
      bytes += keyValue.key().length() + keyValue.value().length() + KEY_OVERHEAD_BYTES;
    }
    return bytes;
  }
}
