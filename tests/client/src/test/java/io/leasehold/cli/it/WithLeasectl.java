package io.leasehold.cli.it;

import io.leasehold.client.it.WithClient;
import io.leasehold.harness.ChildProcess;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;

/** Gives each test a client, and kills the leasectl processes that the test has started. */
abstract class WithLeasectl extends WithClient {
  final List<ChildProcess> started = new ArrayList<>();

  @AfterEach
  final void killStarted() {
    started.forEach(ChildProcess::close);
  }

  final ChildProcess run(String... words) {

    ChildProcess program = LeasectlProcess.start(cluster.endpoints(), Operator.patient(words));
    started.add(program);
    return program;
  }
}
