package io.leasehold.raft.jraft.apply;

import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyListener;
import java.util.ArrayList;
import java.util.List;

/**
 * Postpones notifications of key changes until the changes are committed and can be read.
 *
 * <p>Apply thread, except for {@link #listener}.
 */
public final class CommittedKeyChanges implements KeyListener {
  private final List<Runnable> held = new ArrayList<>();
  private volatile KeyListener listener = KeyListener.NONE;

  /** Sets the listener that receives the changes. Any thread. */
  public void listener(KeyListener newListener) {
    listener = newListener;
  }

  @Override
  public void changed(long revision, List<KeyEvent> events) {
    held.add(() -> listener.changed(revision, events));
  }

  @Override
  public void deletedAttached(long revision, long leaseId) {
    held.add(() -> listener.deletedAttached(revision, leaseId));
  }

  @Override
  public void compacted(long revision) {
    held.add(() -> listener.compacted(revision));
  }

  @Override
  public void skippedTo(long revision) {
    held.add(() -> listener.skippedTo(revision));
  }

  @Override
  public void admissionChanged() {
    held.add(() -> listener.admissionChanged());
  }

  /** Delivers the postponed notifications, since their changes are now committed. */
  void committed() {
    held.forEach(Runnable::run);
    held.clear();
  }

  @Override
  public void reset(long revision) {
    held.clear();
    listener.reset(revision);
  }
}
