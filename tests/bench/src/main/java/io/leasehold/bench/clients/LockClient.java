package io.leasehold.bench.clients;

/** Takes locks with a system's own Java client. */
interface LockClient extends AutoCloseable {
  /** Acquires and releases one lock, for one thread. */
  interface Mutex {
    void runLocked(Runnable work) throws Exception;
  }

  /** Returns a new contender, which queues in the cluster and never in this process. */
  Mutex mutex(String name);

  /** Asks the cluster how many contenders hold or wait for a lock. */
  long queueLength(String name) throws Exception;

  @Override
  void close();
}
