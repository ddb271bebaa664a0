package io.leasehold.client.internal;

import io.leasehold.client.Bytes;
import io.leasehold.client.Condition;
import io.leasehold.client.KeyChange;
import io.leasehold.client.KeyEntry;
import io.leasehold.client.KeyRange;
import io.leasehold.client.Operation;
import io.leasehold.client.Operation.Delete;
import io.leasehold.client.Operation.Put;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.OperationResult;
import io.leasehold.client.OperationResult.Found;
import io.leasehold.client.Txn;
import io.leasehold.client.TxnResult;
import java.util.List;
import java.util.OptionalInt;

/**
 * Adds a client's namespace prefix to the keys in requests, and strips it from the keys in
 * responses. Stateless.
 */
public final class Namespace {
  /** Stands for a range without an end. */
  private static final Bytes NO_END = Bytes.copyOf(new byte[1]);

  private final Bytes prefix;

  public Namespace(Bytes prefix) {
    this.prefix = prefix;
  }

  /**
   * Returns a namespace as the user has given it.
   *
   * @param source names the setting, for the message
   * @throws IllegalArgumentException if it has a control character, which would rename all locks
   */
  public static String checked(String source, String prefix) {
    OptionalInt control = prefix.chars().filter(Character::isISOControl).findFirst();
    if (control.isEmpty()) {
      return prefix;
    }
    throw new IllegalArgumentException(
        "%s has the control character U+%04X%s. Remove it, but first stop the processes that run with it, since their locks have other names"
            .formatted(
                source,
                control.getAsInt(),
                control.getAsInt() == '\r' ? ", probably from a file with CRLF line ends" : ""));
  }

  public Bytes inside(Bytes key) {
    return prefix.size() == 0 ? key : prefix.plus(key);
  }

  public KeyRange inside(KeyRange range) {
    if (prefix.size() == 0) {
      return range;
    }
    Bytes end = range.end();
    if (end.size() == 0) {
      return new KeyRange(inside(range.from()), end);
    }
    return new KeyRange(
        inside(range.from()), end.equals(NO_END) ? prefix.prefixEnd() : inside(end));
  }

  public Read inside(Read read) {
    return new Read(
        inside(read.range()),
        read.limit(),
        read.revision(),
        read.order(),
        read.createdBefore(),
        read.isSerializable());
  }

  public Txn inside(Txn txn) {
    return new Txn(
        txn.conditions().stream().map(this::inside).toList(),
        txn.then().stream().map(this::inside).toList(),
        txn.otherwise().stream().map(this::inside).toList(),
        txn.isRepeatable());
  }

  private Condition inside(Condition condition) {
    return new Condition(
        inside(condition.key()),
        condition.target(),
        condition.relation(),
        condition.number(),
        condition.value());
  }

  private Operation inside(Operation operation) {
    if (operation instanceof Read read) {
      return inside(read);
    }
    if (operation instanceof Put put) {
      return new Put(inside(put.key()), put.value(), put.leaseId());
    }
    if (operation instanceof Delete delete) {
      return new Delete(inside(delete.range()));
    }
    throw new IllegalArgumentException("an operation of another kind: " + operation);
  }

  /** Returns those of some keys that are in the namespace. */
  public List<Bytes> outside(List<Bytes> keys) {
    return keys.stream()
        .filter(key -> key.startsWith(prefix))
        .map(key -> key.from(prefix.size()))
        .toList();
  }

  KeyEntry outside(KeyEntry entry) {
    if (prefix.size() == 0) {
      return entry;
    }
    return new KeyEntry(
        entry.key().from(prefix.size()),
        entry.value(),
        entry.createRevision(),
        entry.modRevision(),
        entry.version(),
        entry.leaseId());
  }

  public Found outside(Found found) {
    return new Found(
        found.entries().stream().map(this::outside).toList(), found.count(), found.revision());
  }

  public TxnResult outside(TxnResult result) {
    return new TxnResult(
        result.succeeded(),
        result.revision(),
        result.results().stream().map(this::outside).toList());
  }

  private OperationResult outside(OperationResult result) {
    return result instanceof Found found ? outside(found) : result;
  }

  public KeyChange outside(KeyChange change) {
    return new KeyChange(change.kind(), outside(change.entry()));
  }
}
