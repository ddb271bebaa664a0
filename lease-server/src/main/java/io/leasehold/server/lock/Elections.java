package io.leasehold.server.lock;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.VersionedKeyValue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads the current leader of a client election (etcd's Election API) from the keys. */
public final class Elections {
  private Elections() {}

  /**
   * The leader of an election.
   *
   * @param revision the revision of the read
   * @param leader the leader's key, or null if there is no leader
   */
  public record Found(long revision, @Nullable VersionedKeyValue leader) {}

  /** Returns the leader of the named election. */
  public static CompletableFuture<Found> leader(KeyAccess keys, ByteArray name) {
    LockQueue queue = LockQueue.named(name);
    return keys.read(
        queue.range(), view -> new Found(view.revision(), queue.first(view, view.revision())));
  }
}
