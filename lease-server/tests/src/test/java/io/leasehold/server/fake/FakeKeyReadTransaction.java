package io.leasehold.server.fake;

import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.ForwardingKeyView;
import io.leasehold.core.key.HistoryHash;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.key.KeyView;
import io.leasehold.core.key.MemoryKeyStore;

/** Holds a reader's private copy of the keys. */
public class FakeKeyReadTransaction extends ForwardingKeyView implements KeyReadTransaction {

  private final MemoryKeyStore keys;

  public FakeKeyReadTransaction(MemoryKeyStore keys) {
    this.keys = keys;
  }

  @Override
  protected KeyView delegate() {
    return keys;
  }

  @Override
  public void forEachAttachment(long leaseId, Visitor<Attachment> visitor) {
    keys.forEachAttachment(leaseId, visitor);
  }

  @Override
  public void forEachAttachment(AttachmentVisitor visitor) {
    boolean[] isOver = {false};
    keys.forEachStoredAttachment(
        (leaseId, attachment) -> isOver[0] = isOver[0] || !visitor.visit(leaseId, attachment));
  }

  @Override
  public Attachment attachment(long leaseId, ByteArray key) {
    return keys.attachment(leaseId, key);
  }

  @Override
  public HistoryHash hash(long revision) {
    int[] hash = {0};
    keys.forEach(
        KeyBounds.prefix(ByteArray.EMPTY),
        revision,
        keyValue -> {
          hash[0] = 31 * hash[0] + keyValue.hashCode();
          return true;
        });
    return new HistoryHash(hash[0], keys.compactedRevision(), revision);
  }

  @Override
  public void close() {
    // Nothing is held.
  }
}
