package io.leasehold.raft.member;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Adds and removes voters of the Raft group. Only the leader can; one change at a time. Does not
 * block; the callback receives null on success, otherwise the reason.
 */
public interface VoterChanges {
  /** Returns whether a change is in progress, so that the voters may still become others. */
  boolean isChanging();

  /** Removes a voter. */
  void removeVoter(String name, Consumer<@Nullable String> done);

  /** Adds a voter, once it has caught up. */
  void addVoter(String name, Consumer<@Nullable String> done);
}
