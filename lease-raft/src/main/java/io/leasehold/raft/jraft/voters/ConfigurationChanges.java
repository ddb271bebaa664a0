package io.leasehold.raft.jraft.voters;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import io.leasehold.raft.Exceptions;
import io.leasehold.raft.member.VoterChanges;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Changes Raft's configuration while this member leads, one change at a time.
 *
 * <p>A voter change uses joint consensus. Callers may have to wait for JRaft's locks; callbacks run
 * on JRaft's threads.
 */
final class ConfigurationChanges implements VoterChanges {
  private final Supplier<@Nullable Node> node;
  private final Voters voters;

  private final AtomicBoolean isBusy = new AtomicBoolean();

  /**
   * @param node supplies no node while this member is not participating in Raft
   */
  ConfigurationChanges(Supplier<@Nullable Node> node, Voters voters) {
    this.node = node;
    this.voters = voters;
  }

  /** Returns whether a change started by this member is in progress. */
  boolean isBusy() {
    return isBusy.get();
  }

  @Override
  public boolean isChanging() {
    return isBusy() || voters.isChanging();
  }

  @Override
  public void removeVoter(String name, Consumer<@Nullable String> done) {
    PeerId peer = voters.peerOf(name);
    change(configuration -> configuration.removePeer(peer), done);
  }

  @Override
  public void addVoter(String name, Consumer<@Nullable String> done) {
    PeerId peer = voters.peerOf(name);
    change(configuration -> configuration.contains(peer) || configuration.addPeer(peer), done);
  }

  /**
   * Changes the configuration.
   *
   * @param edit derives the next configuration from the current one
   * @param done receives null once the change is applied, otherwise the reason it could not be
   *     confirmed
   */
  void change(Edit edit, Consumer<@Nullable String> done) {
    Node current = node.get();
    if (current == null) {
      done.accept("stopping");
      return;
    }
    if (!isBusy.compareAndSet(false, true)) {
      done.accept("another change is in progress");
      return;
    }
    Configuration next;
    try {
      next = new Configuration(current.listPeers(), current.listLearners());
    } catch (IllegalStateException e) {
      isBusy.set(false);
      done.accept("this member is not the leader");
      return;
    }
    boolean unused = edit.apply(next);

    try {
      current.changePeers(next, status -> ended(status, done));
    } catch (IllegalArgumentException e) {
      // JRaft rejects a configuration in which a member is both a voter and a learner.
      ended(new Status(RaftError.EINVAL, "%s", Exceptions.message(e)), done);
    }
  }

  private void ended(Status status, Consumer<@Nullable String> done) {
    isBusy.set(false);
    done.accept(status.isOk() ? null : String.valueOf(status.getErrorMsg()));
  }

  /** Edits a configuration; returns whether it has changed. */
  @FunctionalInterface
  interface Edit {
    boolean apply(Configuration configuration);
  }
}
