package io.leasehold.client.internal;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Passes the wait and hold times of a client's locks and permits to its metrics. Any thread. */
public final class LockTimes {
  /** Receives the times; it must not block. */
  public interface Recorder {
    void waited(long nanos, boolean isAcquired);

    void held(long nanos);
  }

  private final List<Recorder> recorders = new CopyOnWriteArrayList<>();

  public void add(Recorder recorder) {
    recorders.add(recorder);
  }

  public void waited(long nanos, boolean isAcquired) {
    recorders.forEach(recorder -> recorder.waited(nanos, isAcquired));
  }

  public void held(long nanos) {
    recorders.forEach(recorder -> recorder.held(nanos));
  }
}
