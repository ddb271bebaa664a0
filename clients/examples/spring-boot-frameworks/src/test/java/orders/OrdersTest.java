package orders;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.leasehold.client.LeaseClient;
import io.leasehold.testcontainers.LeaseholdContainer;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.testcontainers.junit.jupiter.Container;
import org.testcontainers.junit.jupiter.Testcontainers;

/** Tests the service against its own member in a container. */
@SpringBootTest
@Testcontainers(disabledWithoutDocker = true)
class OrdersTest {
  @Container @ServiceConnection static LeaseholdContainer member = new LeaseholdContainer();

  @Test
  void theServiceHasACluster(@Autowired LeaseClient client) {
    assertTrue(client.cluster().leader().isPresent());
  }
}
