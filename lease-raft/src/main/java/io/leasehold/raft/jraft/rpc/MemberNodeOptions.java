package io.leasehold.raft.jraft.rpc;

import com.alipay.sofa.jraft.option.NodeOptions;
import io.leasehold.raft.ReplicaMaintenance.LogPosition;
import java.util.function.Predicate;

/** Passes this member's transport to JRaft's RPC client, through JRaft's options. */
public final class MemberNodeOptions extends NodeOptions {
  private final PeerLinkContext transport;
  private final PreVoteTieBreaker tieBreaker;
  private int stepDownMillis;
  private Predicate<LogPosition> candidateCheck = last -> true;

  public MemberNodeOptions(PeerLinkContext transport, int electionTimeoutMillis) {
    this.transport = transport;
    this.tieBreaker = new PreVoteTieBreaker(transport.clock(), electionTimeoutMillis);
  }

  public PeerLinkContext transport() {
    return transport;
  }

  public PreVoteTieBreaker tieBreaker() {
    return tieBreaker;
  }

  /** Sets whether this member may ask for votes with a last entry. Call before the node starts. */
  public void setCandidateCheck(Predicate<LogPosition> check) {
    candidateCheck = check;
  }

  Predicate<LogPosition> candidateCheck() {
    return candidateCheck;
  }

  /**
   * Sets how long a leader keeps leading without responses from a majority. Call before the node
   * starts.
   */
  public void setStepDownMillis(int millis) {
    stepDownMillis = millis;
  }

  /**
   * Returns the leader's step-down timeout. JRaft reads it only from here, also for its own lease,
   * which is unused. JRaft would otherwise cap it at the election timeout.
   */
  @Override
  public int getLeaderLeaseTimeoutMs() {
    return stepDownMillis;
  }
}
