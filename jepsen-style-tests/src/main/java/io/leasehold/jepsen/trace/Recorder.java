package io.leasehold.jepsen.trace;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes the trace of a fault run while it runs, and counts its entries. Thread-safe. */
public final class Recorder implements Consumer<Entry>, AutoCloseable {
  private final TraceWriter writer;
  private final AtomicReference<@Nullable IOException> failure = new AtomicReference<>();
  private final AtomicLong ok = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private final AtomicLong unknown = new AtomicLong();
  private final AtomicLong leases = new AtomicLong();
  private final AtomicLong revision = new AtomicLong();
  private volatile boolean isClosed;

  public Recorder(Path file) throws IOException {
    writer = new TraceWriter(file);
  }

  @Override
  public void accept(Entry entry) {
    if (isClosed) {
      // A late call from a network thread; it is omitted from the trace.
      return;
    }
    if (entry instanceof Op op) {
      count(op);
    }
    try {
      writer.append(entry);
    } catch (IOException e) {
      // The trace may have been closed since the check above.
      if (!isClosed) {
        failure.compareAndSet(null, e);
      }
    }
  }

  private void count(Op op) {
    switch (op.result()) {
      case OK -> ok.incrementAndGet();
      case FAIL -> failed.incrementAndGet();
      case INFO -> unknown.incrementAndGet();
    }
    if (op.answer() instanceof Answer.Granted) {
      leases.incrementAndGet();
    }
    revision.accumulateAndGet(op.revision(), Math::max);
  }

  /** The highest revision in any response. */
  long revision() {
    return revision.get();
  }

  public String counts() {
    return "ops %d ok, %d refused, %d unknown; leases %d"
        .formatted(ok.get(), failed.get(), unknown.get(), leases.get());
  }

  /** Throws if a line could not be written: then the trace is of no use. */
  public void verify() {
    IOException first = failure.get();
    if (first != null) {
      throw new UncheckedIOException("the trace could not be written", first);
    }
  }

  @Override
  public void close() throws IOException {
    isClosed = true;
    writer.close();
  }
}
