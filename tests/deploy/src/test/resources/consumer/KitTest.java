import static org.junit.jupiter.api.Assertions.assertTrue;

import io.leasehold.client.LeaseClient;
import io.leasehold.client.Session;
import io.leasehold.testkit.LeaseholdCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class KitTest {
  @RegisterExtension static final LeaseholdCluster cluster = LeaseholdCluster.of(3);

  @Test
  void locksAfterTheLeaderHasDied() throws Exception {
    cluster.kill(cluster.leader());
    try (LeaseClient client = LeaseClient.connect(cluster.connectString());
        Session session = client.openSession(Duration.ofSeconds(30))) {
      assertTrue(session.lock("nightly").tryLock(Duration.ofSeconds(30)));
    }
    System.out.println("the kit ran with " + System.getProperty("java.class.path"));
  }
}
