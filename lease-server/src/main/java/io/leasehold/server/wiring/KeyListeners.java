package io.leasehold.server.wiring;

import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyListener;
import java.util.List;

/**
 * Fans out the key changes that this member applies to the watch hub, the metrics and other
 * listeners.
 *
 * @param afterReset runs when a snapshot has replaced the state
 */
record KeyListeners(List<KeyListener> listeners, Runnable afterReset) implements KeyListener {
  KeyListeners {
    listeners = List.copyOf(listeners);
  }

  @Override
  public void changed(long revision, List<KeyEvent> events) {
    listeners.forEach(listener -> listener.changed(revision, events));
  }

  @Override
  public void deletedAttached(long revision, long leaseId) {
    listeners.forEach(listener -> listener.deletedAttached(revision, leaseId));
  }

  @Override
  public void compacted(long revision) {
    listeners.forEach(listener -> listener.compacted(revision));
  }

  @Override
  public void skippedTo(long revision) {
    listeners.forEach(listener -> listener.skippedTo(revision));
  }

  @Override
  public void admissionChanged() {
    listeners.forEach(KeyListener::admissionChanged);
  }

  @Override
  public void reset(long revision) {
    listeners.forEach(listener -> listener.reset(revision));
    afterReset.run();
  }
}
