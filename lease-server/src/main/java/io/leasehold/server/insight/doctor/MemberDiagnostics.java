package io.leasehold.server.insight.doctor;

import io.leasehold.core.time.NanoClock;
import io.leasehold.raft.ClusterMembers;
import io.leasehold.raft.EngineMetric;
import io.leasehold.raft.Replica;
import io.leasehold.raft.ReplicaMaintenance;
import io.leasehold.raft.proto.v1.FactsResponse;
import io.leasehold.raft.proto.v1.StateHashesResponse;
import io.leasehold.raft.time.WallClock;
import io.leasehold.server.config.ServerConfig;
import io.leasehold.server.config.Version;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Collects this member's report for a cluster diagnosis, such as its clocks and unprotected ports.
 * Any thread.
 *
 * @param leaseClock measures lease lifetimes
 * @param openPorts gives the URLs at which unauthenticated clients can read and change everything
 * @param readablePorts gives the URLs at which users send their tokens in plain text
 */
public record MemberDiagnostics(
    ServerConfig config,
    Replica replica,
    ClusterMembers members,
    NanoClock leaseClock,
    WallClock wallClock,
    Supplier<List<String>> openPorts,
    Supplier<List<String>> readablePorts) {
  public FactsResponse now() {
    ReplicaMaintenance maintenance = replica.maintenance();
    ReplicaMaintenance.Status status = maintenance.status();

    return FactsResponse.newBuilder()
        .setVersion(Version.leasehold())
        .setJava(Runtime.version().toString())
        .setClockNanos(leaseClock.nanoTime())
        .setWallMillis(wallClock.millis())
        .setAppliedIndex(status.appliedIndex())
        .setCommittedIndex(status.committedIndex())
        .setSyncMicros(maintenance.metric(EngineMetric.LOG_WRITE_MICROS))
        .setStateBytes(status.stateBytes())
        .setQuotaBytes(config.space().quotaBytes())
        .setDiskFreeBytes(maintenance.metric(EngineMetric.DISK_FREE_BYTES))
        .setElectionTimeoutMillis(config.engine().electionTimeoutMillis())
        .setExpiryMarginMillis(config.engine().expiryMargins().ofOthers().toMillis())
        .setHeartbeatMillis(config.engine().heartbeatMillis())
        .setStall(Objects.requireNonNullElse(maintenance.stall(), ""))
        .setWithheldVote(Objects.requireNonNullElse(maintenance.withheldVote(), ""))
        .addAllRefusals(maintenance.refusals())
        .addAllOpenPorts(openPorts.get())
        .addAllReadablePorts(readablePorts.get())
        .setStateHashes(stateHashes())
        .build();
  }

  public StateHashesResponse stateHashes() {
    return StateHashMessages.message(replica.state().hashSamples());
  }
}
