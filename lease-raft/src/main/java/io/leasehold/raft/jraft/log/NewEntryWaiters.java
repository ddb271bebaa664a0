package io.leasehold.raft.jraft.log;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.storage.LogManager.NewLogCallback;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resumes the replicators that wait for new entries, on the event loop that sends the entries.
 * JRaft would wake a pool thread for each follower, and each of those would wake the loop. Any
 * thread.
 */
final class NewEntryWaiters {
  private static final Logger LOG = LoggerFactory.getLogger(NewEntryWaiters.class);

  private final Executor sender;
  private final Map<Long, Runnable> waiting = new ConcurrentHashMap<>();
  private final AtomicLong lastId = new AtomicLong();

  NewEntryWaiters(Executor sender) {
    this.sender = sender;
  }

  /** Adds a callback that runs at most once, and returns its positive ID. */
  long add(NewLogCallback callback, Object argument) {
    long id = lastId.incrementAndGet();
    waiting.put(id, () -> callback.onNewLog(argument, RaftError.SUCCESS.getNumber()));
    return id;
  }

  boolean remove(long id) {
    return waiting.remove(id) != null;
  }

  /** Resumes the callbacks that were added before this call. */
  void resumeAll() {
    long last = lastId.get();
    for (long id : waiting.keySet()) {
      if (id <= last) {
        resume(id);
      }
    }
  }

  void resume(long id) {
    Runnable callback = waiting.remove(id);
    if (callback != null) {
      try {
        sender.execute(callback);
      } catch (RejectedExecutionException e) {
        LOG.debug("the member is stopping", e);
      }
    }
  }
}
