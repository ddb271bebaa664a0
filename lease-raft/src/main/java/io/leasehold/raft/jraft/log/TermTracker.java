package io.leasehold.raft.jraft.log;

import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.impl.LocalRaftMetaStorage;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.core.time.NanoClock;
import java.util.function.Supplier;

/**
 * Records each new term before JRaft persists it, so the current term can be read without JRaft's
 * lock.
 *
 * <p>JRaft persists each new term before it votes, follows or leads in it. So while {@link #term}
 * still returns T, this member has granted no vote in a later term and followed no later leader.
 */
public final class TermTracker extends DefaultJRaftServiceFactory {
  /** JRaft syncs the file, and then its directory. */
  public static final int SYNCS_PER_WRITE = 2;

  private volatile long term;
  private final SyncTime syncTime = new SyncTime();
  private final DiskWrite write;
  private volatile Runnable beforeWrite = () -> {};
  private volatile Runnable afterWrite = () -> {};

  public TermTracker(NanoClock clock) {
    this.write = new DiskWrite(clock, syncTime, SYNCS_PER_WRITE);
  }

  /** Sets what runs before and after each write, under the node's lock. */
  public void aroundWrites(Runnable before, Runnable after) {
    beforeWrite = before;
    afterWrite = after;
  }

  /** Returns the current term, as it was or is about to be persisted. Any thread. */
  public long term() {
    return term;
  }

  /** Returns the writes of the term and the vote. */
  public DiskWrite write() {
    return write;
  }

  /** Returns the estimate of the disk's speed, to which the log's writes contribute too. */
  public SyncTime syncTime() {
    return syncTime;
  }

  @Override
  public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions raftOptions) {
    return new Watched(uri, raftOptions);
  }

  private void note(long next) {
    term = next;
  }

  private final class Watched extends LocalRaftMetaStorage {
    private final String path;

    private Watched(String path, RaftOptions raftOptions) {
      super(path, raftOptions);
      this.path = path;
    }

    @Override
    public boolean init(com.alipay.sofa.jraft.option.RaftMetaStorageOptions options) {
      boolean done = super.init(options);
      note(super.getTerm());
      return done;
    }

    @Override
    public boolean setTerm(long next) {
      note(next);
      return written(() -> super.setTerm(next));
    }

    @Override
    public boolean setVotedFor(PeerId votedFor) {
      return written(() -> super.setVotedFor(votedFor));
    }

    @Override
    public boolean setTermAndVotedFor(long next, PeerId votedFor) {
      note(next);
      return written(() -> super.setTermAndVotedFor(next, votedFor));
    }

    /**
     * JRaft reports the failure, which stops this member, but would still send the unpersisted
     * vote, which this member would forget on restart.
     */
    private boolean written(Supplier<Boolean> writing) {
      beforeWrite.run();
      if (!write.run(writing)) {
        throw new StateStoreException(path + ": the vote cannot be written");
      }
      afterWrite.run();
      return true;
    }
  }
}
