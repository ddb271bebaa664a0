package io.leasehold.client.internal;

import io.leasehold.client.KeyChange;
import java.util.List;

/** Receives the events of a watch that the client keeps for itself. */
public interface WatchObserver {
  /** A member has created the watch, possibly not for the first time. */
  void created();

  void changed(List<KeyChange> changes);

  /**
   * Changes were compacted away, or the client has moved to another incarnation. The watch goes on.
   */
  void missed();

  /** The watch has ended, because it was refused or not answered in time. */
  void failed(Throwable why);
}
