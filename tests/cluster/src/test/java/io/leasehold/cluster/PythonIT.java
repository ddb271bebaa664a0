package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.OnEachServer;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests python-etcd3 against the leader and a follower. */
@Tag("tools")
final class PythonIT extends OnEachServer {
  /** Debian's own, for which Debian's packages are; another may be first on the path. */
  private static final String PYTHON = "/usr/bin/python3";

  @Test
  void leaseLockTransactionAndWatchWork() throws Exception {
    assumeTrue(
        HostPrograms.works(PYTHON, "-c", "import etcd3"),
        "python-etcd3 is not installed (Debian package python3-etcd3)");
    Path script = home.resolve("etcd3_smoke.py");
    if (Files.notExists(script)) {
      try (InputStream source = PythonIT.class.getResourceAsStream("/etcd3_smoke.py")) {
        Files.copy(source, script);
      }
    }
    for (MemberProcess member : cluster.leaderAndFollower()) {
      String output =
          HostPrograms.run(
              PYTHON, script.toString(), "127.0.0.1", Integer.toString(member.clientPort()));
      assertThat(output).isEqualTo("lease\nlock\ntransaction\nwatch\n");
    }
  }
}
