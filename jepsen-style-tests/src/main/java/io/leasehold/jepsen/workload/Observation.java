package io.leasehold.jepsen.workload;

import io.leasehold.jepsen.client.Connections;
import io.leasehold.jepsen.client.MemberPoll;
import io.leasehold.jepsen.client.MemberReading;
import io.leasehold.jepsen.client.RepeatingTask;
import io.leasehold.jepsen.client.RunnerStallMonitor;
import io.leasehold.jepsen.trace.Recorder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Records one trace of any kind of run: the clients' calls, the members' states, and the stalls of
 * this program.
 */
public final class Observation implements AutoCloseable {
  public final Recorder recorder;
  public final WorkloadContext context;
  public final MemberPoll poll;

  private final Connections connections;
  private final RepeatingTask stalls;

  /** Takes the connections over. No client runs yet. */
  public Observation(
      Path file,
      Connections connections,
      long seed,
      MemberReading reading,
      MemberPoll.Source states,
      Duration pollInterval)
      throws IOException {
    this.connections = connections;
    recorder = new Recorder(file);
    stalls = RunnerStallMonitor.start(reading.clock(), recorder);
    poll = new MemberPoll(connections.members(), states, pollInterval, recorder);
    context =
        new WorkloadContext(connections, reading.clock(), seed, reading.isLeasehold(), recorder);
  }

  @Override
  public void close() throws IOException {
    try (recorder;
        stalls;
        connections;
        poll;
        context) {
      recorder.verify();
    }
  }
}
