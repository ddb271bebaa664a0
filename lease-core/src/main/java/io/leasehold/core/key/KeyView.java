package io.leasehold.core.key;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Reads the keys, their change history and their lease attachments as of one point in time. */
public interface KeyView extends RangeView {
  /**
   * Visits the changes of the revisions from {@code first} to {@code last}, in order of revisions,
   * and within one in the order in which they were recorded.
   */
  void forEachEvent(long first, long last, Visitor<KeyEvent> visitor);

  /** Visits the keys attached to a lease in this view's newest revision, in key order. */
  void forEachAttached(long leaseId, Visitor<ByteArray> visitor);

  /** As {@link #forEachAttached}, with the recorded details of each key. */
  default void forEachAttachment(long leaseId, Visitor<Attachment> visitor) {
    forEachAttached(leaseId, key -> visitor.visit(Attachment.of(key)));
  }

  /**
   * Returns the first key at or after {@code from} that is attached to a lease in this view's
   * newest revision, or null. Storage skips the keys before it without reading them.
   */
  default @Nullable ByteArray nextAttached(long leaseId, ByteArray from) {
    AtomicReference<@Nullable ByteArray> next = new AtomicReference<>();
    forEachAttached(
        leaseId,
        key -> {
          if (key.compareTo(from) < 0) {
            return true;
          }
          next.set(key);
          return false;
        });
    return next.get();
  }

  /** Receives one item, and returns whether to continue. */
  @FunctionalInterface
  interface Visitor<T> {
    boolean visit(T item);
  }
}
