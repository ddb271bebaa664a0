package io.leasehold.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.Compose;
import io.leasehold.harness.HostPrograms;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a member in a container of the smallest size. */
@Tag("containers")
@Timeout(600)
final class SmallContainerIT {
  @Test
  void leasectlDiesBeforeTheMember() {
    String reason = Compose.reasonMissing();
    assumeTrue(reason == null, String.valueOf(reason));
    String name = "leasehold-small-" + ProcessHandle.current().pid();
    HostPrograms.run(
        "docker",
        "run",
        "-d",
        "--name",
        name,
        "--memory=256m",
        "--memory-swap=256m",
        "--env=LEASECTL_COMMAND_TIMEOUT=60s",
        Compose.IMAGE);
    try {
      HostPrograms.run(
          "docker",
          "exec",
          name,
          "sh",
          "-ec",
          "for i in $(seq 30); do head -c 750000 /dev/urandom | base64 | leasectl put k$i || [ $? = 137 ]; done");

      var all =
          HostPrograms.attempt(
              "", "docker", "exec", name, "sh", "-c", "leasectl get --prefix k >/dev/null");
      assertThat(all.output()).containsAnyOf("too little memory", "OutOfMemoryError", "Killed");
      assertThat(HostPrograms.run("docker", "exec", name, "/opt/leasehold/bin/health")).isEmpty();
    } finally {
      HostPrograms.run("docker", "rm", "-fv", name);
    }
  }
}
