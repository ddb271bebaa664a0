package io.leasehold.deploy;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.Cluster;
import io.leasehold.harness.Compose;
import io.leasehold.harness.MemberProcess;
import java.nio.file.Path;
import java.util.List;

/** Runs the three members of docker-compose.yml. */
final class ComposeCluster extends Cluster<MemberProcess> {
  final Compose compose;

  /** Waits until they serve, or skips the test without an engine, Compose and the image. */
  ComposeCluster(Path home) {
    String reason = Compose.reasonMissing();
    assumeTrue(reason == null, String.valueOf(reason));
    compose = own(new Compose(home, 3, List.of()));
    compose.machines().forEach(machine -> members().add(new MemberProcess(compose, machine, home)));
    startAndAwait(members());
  }
}
