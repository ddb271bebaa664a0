package io.leasehold.cli.it;

import io.leasehold.client.it.WithClient;
import io.leasehold.harness.ChildProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;

/** Gives each test a client, and kills the leasectl processes that the test has started. */
abstract class WithLeasectl extends WithClient {
  final List<ChildProcess> started = new ArrayList<>();

  @AfterEach
  final void killStarted() {
    started.forEach(ChildProcess::close);
  }

  final ChildProcess run(String... words) {
    // On a busy machine, a new JVM can spend the default 5 s on loading gRPC's classes.
    String[] arguments =
        Stream.concat(Stream.of("--command-timeout=20s"), Stream.of(words)).toArray(String[]::new);
    ChildProcess program = LeasectlProcess.start(cluster.endpoints(), arguments);
    started.add(program);
    return program;
  }
}
