package io.leasehold.server.wiring;

import io.leasehold.raft.Environment;
import io.leasehold.raft.Replica;
import io.leasehold.server.call.ServerEventLoops;
import io.leasehold.server.config.ServerConfig;
import io.micrometer.core.instrument.MeterRegistry;

/** Holds the parts of a member that exist before its services do. */
record ServiceContext(
    ServerConfig config,
    Environment environment,
    MemberEngine engine,
    ServerThreads threads,
    ServerEventLoops loops,
    MeterRegistry registry) {
  Replica replica() {
    return engine.replica();
  }

  long id() {
    return engine.memberId(config.name());
  }
}
