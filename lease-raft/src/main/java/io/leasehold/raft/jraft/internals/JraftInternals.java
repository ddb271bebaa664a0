package io.leasehold.raft.jraft.internals;

import com.alipay.sofa.jraft.FSMCaller;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.core.BallotBox;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.option.ReplicatorOptions;
import com.alipay.sofa.jraft.storage.LogManager;
import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import com.alipay.sofa.jraft.util.RepeatedTimer;
import com.alipay.sofa.jraft.util.SegmentList;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.locks.Lock;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;

/**
 * Resolves every private field and method of JRaft that a member uses, so that an incompatible
 * JRaft fails the start. ADR 11 gives the reason for each use. Any thread.
 */
public final class JraftInternals {
  public static final VarHandle NODE_CONFIGURATION =
      field(NodeImpl.class, "conf", ConfigurationEntry.class);
  public static final VarHandle NODE_CONFIGURATIONS =
      field(NodeImpl.class, "configManager", ConfigurationManager.class);
  public static final VarHandle NODE_LEADER_CONTACT =
      field(NodeImpl.class, "lastLeaderTimestamp", long.class);
  public static final VarHandle NODE_BALLOT_BOX =
      field(NodeImpl.class, "ballotBox", BallotBox.class);
  public static final VarHandle NODE_LOG = field(NodeImpl.class, "logManager", LogManager.class);
  public static final VarHandle NODE_APPLIER = field(NodeImpl.class, "fsmCaller", FSMCaller.class);
  public static final VarHandle NODE_ELECTION_TIMER =
      field(NodeImpl.class, "electionTimer", RepeatedTimer.class);
  public static final VarHandle NODE_VOTE_TIMER =
      field(NodeImpl.class, "voteTimer", RepeatedTimer.class);
  private static final Method NODE_INCREASE_TERM =
      method(NodeImpl.class, "increaseTermTo", long.class, Status.class);

  public static final VarHandle BALLOT_BOX_COMMIT_INDEX =
      field(BallotBox.class, "lastCommittedIndex", long.class);

  public static final VarHandle LOG_APPLIER =
      field(LogManagerImpl.class, "fsmCaller", FSMCaller.class);
  public static final VarHandle LOG_WRITE_LOCK =
      field(LogManagerImpl.class, "writeLock", Lock.class);
  public static final VarHandle LOG_IN_MEMORY =
      field(LogManagerImpl.class, "logsInMemory", SegmentList.class);

  public static final VarHandle STORAGE_DATABASE =
      field(RocksDBLogStorage.class, "db", RocksDB.class);
  public static final VarHandle STORAGE_CONFIGURATIONS =
      field(RocksDBLogStorage.class, "confHandle", ColumnFamilyHandle.class);

  public static final VarHandle REPLICATOR_OPTIONS =
      field(Replicator.class, "options", ReplicatorOptions.class);
  public static final VarHandle REPLICATOR_STATE =
      field(Replicator.class, "state", Replicator.State.class);
  public static final VarHandle REPLICATOR_IN_FLIGHT =
      field(Replicator.class, "inflights", ArrayDeque.class);
  public static final VarHandle REPLICATOR_BLOCK_TIMER =
      field(Replicator.class, "blockTimer", ScheduledFuture.class);

  /** Runs JRaft's internal callbacks, for all members in the JVM. */
  public static final ThreadPoolExecutor CALLBACK_POOL = callbackPool();

  private JraftInternals() {}

  /** Fails if JRaft lacks any of these fields and methods. Call before a member opens its data. */
  public static void resolve() {
    // The static initialiser has run.
  }

  /** Makes a node step down, unless it has a later term. Waits for the node's lock. */
  public static void stepDown(NodeImpl node, long term, Status reason) {
    try {
      NODE_INCREASE_TERM.invoke(node, term, reason);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("JRaft's node cannot step down", e);
    }
  }

  private static VarHandle field(Class<?> owner, String name, Class<?> type) {
    try {
      return MethodHandles.privateLookupIn(owner, MethodHandles.lookup())
          .findVarHandle(owner, name, type);
    } catch (ReflectiveOperationException e) {
      throw missing(owner, name, e);
    }
  }

  private static Method method(Class<?> owner, String name, Class<?>... parameters) {
    try {
      Method method = owner.getDeclaredMethod(name, parameters);
      method.setAccessible(true);
      return method;
    } catch (ReflectiveOperationException e) {
      throw missing(owner, name, e);
    }
  }

  private static ThreadPoolExecutor callbackPool() {
    String holder = "InternalClosureExecutorHolder";
    try {
      Field field =
          Class.forName(ThreadPoolsFactory.class.getName() + "$" + holder)
              .getDeclaredField("INSTANCE");
      field.setAccessible(true);
      return (ThreadPoolExecutor) field.get(null);
    } catch (ReflectiveOperationException e) {
      throw missing(ThreadPoolsFactory.class, holder, e);
    }
  }

  private static LinkageError missing(Class<?> owner, String name, Exception cause) {
    return new LinkageError(
        "JRaft's %s has no %s; use the version of jraft-core that Leasehold depends on"
            .formatted(owner.getSimpleName(), name),
        cause);
  }
}
