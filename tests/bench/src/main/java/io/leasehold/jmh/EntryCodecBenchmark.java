package io.leasehold.jmh;

import io.leasehold.core.command.Command;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.raft.codec.CorruptEntryException;
import io.leasehold.raft.codec.EntryCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/** Measures the codec for log entries that carry grants. */
@SuppressWarnings("NullAway.Init") // JMH has the state made first
public class EntryCodecBenchmark extends NanosecondBenchmark {
  private static final long TTL_MILLIS = 30_000;

  /** Commands that share an entry. */
  @Param({"1", "64"})
  int commands;

  private final List<LoggedCommand> grants = new ArrayList<>();
  private ByteBuffer entry;

  @Setup
  public void encodeOnce() {
    for (int i = 1; i <= commands; i++) {
      grants.add(LoggedCommand.of(new Command.Grant(LeadingLessor.id(i), TTL_MILLIS)));
    }
    entry = EntryCodec.encode(grants);
  }

  @Benchmark
  public ByteBuffer encode() {
    return EntryCodec.encode(grants);
  }

  @Benchmark
  public List<LoggedCommand> decode() throws CorruptEntryException {
    return EntryCodec.decode(entry.duplicate());
  }
}
