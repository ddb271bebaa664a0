package io.leasehold.server.keys;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.Compare;
import io.leasehold.api.etcdserverpb.DeleteRangeRequest;
import io.leasehold.api.etcdserverpb.DeleteRangeResponse;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.PutResponse;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.api.etcdserverpb.RequestOp;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.etcdserverpb.ResponseOp;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.api.etcdserverpb.TxnResponse;
import io.leasehold.api.mvccpb.Event;
import io.leasehold.core.key.BranchResult;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.Comparison;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.RangeQuery;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.core.key.TxnOpResult;
import io.leasehold.core.key.VersionedKeyValue;
import java.util.ArrayList;
import java.util.List;

/**
 * Translates between etcd's KV requests and responses and the key space's types. Requests have
 * passed {@link KeyRequestCheck}. Keys and values are copied once on the way in and not at all on
 * the way out. Stateless; any thread.
 */
public final class KeyMessages {
  private KeyMessages() {}

  /** Returns the bytes of a field. */
  public static ByteArray bytes(ByteString field) {
    return ByteArray.wrap(field.toByteArray());
  }

  /** Returns the bytes as a field holds them. */
  public static ByteString field(ByteArray bytes) {
    return KeyValueMessage.field(bytes);
  }

  /** Returns the range that a key and a range end denote. */
  public static KeyBounds range(ByteString key, ByteString rangeEnd) {
    return KeyBounds.of(bytes(key), bytes(rangeEnd));
  }

  /** Converts an event to the key space's type. */
  public static KeyEvent event(Event event) {
    io.leasehold.api.mvccpb.KeyValue kv = event.getKv();
    return event.getType() == Event.EventType.DELETE
        ? new KeyEvent.Deleted(bytes(kv.getKey()), kv.getModRevision())
        : new KeyEvent.Put(
            new VersionedKeyValue(
                bytes(kv.getKey()),
                bytes(kv.getValue()),
                kv.getCreateRevision(),
                kv.getModRevision(),
                kv.getVersion(),
                kv.getLease()));
  }

  static RangeQuery query(RangeRequest request) {
    return new RangeQuery(
        range(request.getKey(), request.getRangeEnd()),
        request.getRevision(),
        request.getLimit(),
        switch (request.getSortTarget()) {
          case KEY, UNRECOGNIZED -> RangeQuery.SortTarget.KEY;
          case VERSION -> RangeQuery.SortTarget.VERSION;
          case CREATE -> RangeQuery.SortTarget.CREATE;
          case MOD -> RangeQuery.SortTarget.MOD;
          case VALUE -> RangeQuery.SortTarget.VALUE;
        },
        switch (request.getSortOrder()) {
          case NONE, UNRECOGNIZED -> RangeQuery.SortOrder.NONE;
          case ASCEND -> RangeQuery.SortOrder.ASCEND;
          case DESCEND -> RangeQuery.SortOrder.DESCEND;
        },
        request.getMinModRevision(),
        request.getMaxModRevision(),
        request.getMinCreateRevision(),
        request.getMaxCreateRevision(),
        request.getKeysOnly(),
        request.getCountOnly());
  }

  static TxnOp.Put put(PutRequest request) {
    return new TxnOp.Put(
        bytes(request.getKey()),
        bytes(request.getValue()),
        request.getLease(),
        request.getIgnoreValue(),
        request.getIgnoreLease(),
        request.getPrevKv());
  }

  static TxnOp.DeleteRange deleteRange(DeleteRangeRequest request) {
    return new TxnOp.DeleteRange(
        range(request.getKey(), request.getRangeEnd()), request.getPrevKv());
  }

  static Transaction txn(TxnRequest request) {
    List<Comparison> comparisons = new ArrayList<>(request.getCompareCount());
    for (Compare comparison : request.getCompareList()) {
      comparisons.add(comparison(comparison));
    }
    return new Transaction(
        comparisons, operations(request.getSuccessList()), operations(request.getFailureList()));
  }

  /** Returns whether all reads of a read-only transaction may skip the read barrier. */
  static boolean isSerializable(TxnRequest request) {
    return areSerializable(request.getSuccessList()) && areSerializable(request.getFailureList());
  }

  static RangeResponse rangeResponse(TxnOpResult.Range result, ResponseHeader header) {
    RangeResponse.Builder response =
        RangeResponse.newBuilder()
            .setHeader(header)
            .setCount(result.count())
            .setMore(result.more());
    for (VersionedKeyValue keyValue : result.keyValues()) {
      response.addKvs(KeyValueMessage.of(keyValue));
    }
    return response.build();
  }

  static PutResponse putResponse(TxnOpResult.Put result, ResponseHeader header) {
    PutResponse.Builder response = PutResponse.newBuilder().setHeader(header);
    VersionedKeyValue previous = result.previous();
    if (previous != null) {
      response.setPrevKv(KeyValueMessage.of(previous));
    }
    return response.build();
  }

  static DeleteRangeResponse deleteResponse(TxnOpResult.DeleteRange result, ResponseHeader header) {
    DeleteRangeResponse.Builder response =
        DeleteRangeResponse.newBuilder().setHeader(header).setDeleted(result.count());
    for (VersionedKeyValue previous : result.previous()) {
      response.addPrevKvs(KeyValueMessage.of(previous));
    }
    return response.build();
  }

  static TxnResponse txnResponse(BranchResult result, ResponseHeader header) {
    long revision = header.getRevision();
    return new Answers(changes(result) ? revision - 1 : revision).txn(result, header);
  }

  /** Returns whether the transaction with this response changed a key. */
  private static boolean changes(BranchResult result) {
    for (TxnOpResult operation : result.results()) {
      if (changes(operation)) {
        return true;
      }
    }
    return false;
  }

  private static boolean changes(TxnOpResult operation) {
    return operation instanceof TxnOpResult.Put
        || (operation instanceof TxnOpResult.DeleteRange delete && delete.count() > 0)
        || (operation instanceof TxnOpResult.Nested nested && changes(nested.result()));
  }

  private static Comparison comparison(Compare comparison) {
    KeyBounds range = range(comparison.getKey(), comparison.getRangeEnd());
    Comparison.Relation relation =
        switch (comparison.getResult()) {
          case EQUAL, UNRECOGNIZED -> Comparison.Relation.EQUAL;
          case GREATER -> Comparison.Relation.GREATER;
          case LESS -> Comparison.Relation.LESS;
          case NOT_EQUAL -> Comparison.Relation.NOT_EQUAL;
        };
    // A field that does not match the target is treated as unset.
    return switch (comparison.getTarget()) {
      case VERSION, UNRECOGNIZED ->
          number(range, Comparison.Target.VERSION, relation, comparison.getVersion());
      case CREATE ->
          number(range, Comparison.Target.CREATE, relation, comparison.getCreateRevision());
      case MOD -> number(range, Comparison.Target.MOD, relation, comparison.getModRevision());
      case LEASE -> number(range, Comparison.Target.LEASE, relation, comparison.getLease());
      case VALUE ->
          new Comparison(range, Comparison.Target.VALUE, relation, 0, bytes(comparison.getValue()));
    };
  }

  private static Comparison number(
      KeyBounds range, Comparison.Target target, Comparison.Relation relation, long number) {
    return new Comparison(range, target, relation, number, ByteArray.EMPTY);
  }

  private static List<TxnOp> operations(List<RequestOp> requests) {
    List<TxnOp> operations = new ArrayList<>(requests.size());
    for (RequestOp request : requests) {
      operations.add(
          switch (request.getRequestCase()) {
            case REQUEST_RANGE -> new TxnOp.Range(query(request.getRequestRange()));
            case REQUEST_PUT -> put(request.getRequestPut());
            case REQUEST_DELETE_RANGE -> deleteRange(request.getRequestDeleteRange());
            case REQUEST_TXN -> new TxnOp.Nested(txn(request.getRequestTxn()));
            case REQUEST_NOT_SET -> throw new IllegalArgumentException("an operation is empty");
          });
    }
    return operations;
  }

  private static boolean areSerializable(List<RequestOp> operations) {
    for (RequestOp operation : operations) {
      boolean isSerializable =
          operation.hasRequestTxn()
              ? isSerializable(operation.getRequestTxn())
              : operation.getRequestRange().getSerializable();
      if (!isSerializable) {
        return false;
      }
    }
    return true;
  }

  /**
   * Builds a transaction's responses in order. Inner responses carry only a revision: the previous
   * one until the transaction has changed something, then its own.
   */
  private static final class Answers {
    private final long before;
    private boolean hasChanged;

    Answers(long before) {
      this.before = before;
    }

    TxnResponse txn(BranchResult result, ResponseHeader header) {
      TxnResponse.Builder response =
          TxnResponse.newBuilder().setHeader(header).setSucceeded(result.succeeded());
      for (TxnOpResult operation : result.results()) {
        response.addResponses(operation(operation));
      }
      return response.build();
    }

    private ResponseOp operation(TxnOpResult operation) {
      ResponseOp.Builder response = ResponseOp.newBuilder();
      if (operation instanceof TxnOpResult.Nested nested) {
        // As in etcd: a nested transaction's header is present but empty.
        return response
            .setResponseTxn(txn(nested.result(), ResponseHeader.getDefaultInstance()))
            .build();
      }
      hasChanged |= changes(operation);
      if (operation instanceof TxnOpResult.Range range) {
        response.setResponseRange(rangeResponse(range, inner()));
      } else if (operation instanceof TxnOpResult.Put put) {
        response.setResponsePut(putResponse(put, inner()));
      } else if (operation instanceof TxnOpResult.DeleteRange delete) {
        response.setResponseDeleteRange(deleteResponse(delete, inner()));
      }
      return response.build();
    }

    private ResponseHeader inner() {
      return ResponseHeader.newBuilder().setRevision(hasChanged ? before + 1 : before).build();
    }
  }
}
