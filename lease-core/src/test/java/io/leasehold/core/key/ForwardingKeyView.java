package io.leasehold.core.key;

import io.leasehold.core.key.KeyView.Visitor;
import org.jspecify.annotations.Nullable;

/** Passes all reads on to another view. Tests override those that they observe. */
public abstract class ForwardingKeyView implements KeyView {
  protected abstract KeyView delegate();

  @Override
  public long revision() {
    return delegate().revision();
  }

  @Override
  public long compactedRevision() {
    return delegate().compactedRevision();
  }

  @Override
  public @Nullable VersionedKeyValue get(ByteArray key, long revision) {
    return delegate().get(key, revision);
  }

  @Override
  public void forEach(KeyBounds range, long revision, Visitor<VersionedKeyValue> visitor) {
    delegate().forEach(range, revision, visitor);
  }

  @Override
  public long count(KeyBounds range, long revision) {
    return delegate().count(range, revision);
  }

  @Override
  public void forEachEvent(long first, long last, Visitor<KeyEvent> visitor) {
    delegate().forEachEvent(first, last, visitor);
  }

  @Override
  public void forEachAttached(long leaseId, Visitor<ByteArray> visitor) {
    delegate().forEachAttached(leaseId, visitor);
  }
}
