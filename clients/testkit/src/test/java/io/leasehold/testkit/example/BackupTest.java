package io.leasehold.testkit.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.leasehold.client.HeldTask;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LockOptions;
import io.leasehold.testkit.LeaseholdCluster;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests what a job does when the cluster fails while the job holds its lock. */
@Tag("cluster")
@Timeout(60)
final class BackupTest {
  @RegisterExtension static final LeaseholdCluster cluster = LeaseholdCluster.of(3);

  private final LeaseClient client = LeaseClient.connect(cluster.connectString());

  /** The code under test. */
  private void backUp(String name, HeldTask<Exception> copy) throws Exception {
    client.withLock(
        name,
        LockOptions.defaults().ttl(Duration.ofSeconds(5)),
        hold -> {
          copy.run(hold);
          hold.put(name + ".state", "done");
        });
  }

  @Test
  void finishesWhenTheClusterLosesItsLeader() throws Exception {
    backUp("orders", hold -> cluster.kill(cluster.leader()));
    assertEquals(Optional.of("done"), client.keys().get("orders.state"));
  }

  @Test
  void stopsWhenItsLockIsLost() {
    HeldTask<Exception> copy =
        hold -> {
          cluster.expire(client.holder("invoices").orElseThrow().leaseId());
          Thread.sleep(Long.MAX_VALUE); // The client interrupts this.
        };
    assertThrows(LeaseLostException.class, () -> backUp("invoices", copy));
    assertEquals(Optional.empty(), client.keys().get("invoices.state"));
  }

  @Test
  void stopsWhenNoMemberAnswers() {
    HeldTask<Exception> copy =
        hold -> {
          cluster.members().forEach(cluster::pause);
          try {
            Thread.sleep(Long.MAX_VALUE);
          } finally {
            cluster.restore(); // Lets the client release the lock without a timeout.
          }
        };
    assertThrows(LeaseLostException.class, () -> backUp("customers", copy));
  }

  @AfterEach
  void closeClient() {
    client.close();
  }
}
