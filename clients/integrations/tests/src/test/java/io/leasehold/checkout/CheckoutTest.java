package io.leasehold.checkout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.mockito.Mockito.when;

import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseLostException;
import io.leasehold.spring.boot.LeaseLocks;
import io.leasehold.spring.boot.LockBusyException;
import io.leasehold.testkit.LeaseholdCluster;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

/** Tests {@link Checkout}, as printed in the guide to Spring Boot from {@code @SpringBootTest}. */
@Timeout(120)
@Tag("tools")
@SuppressWarnings("try") // the other hold only has to be open
@SpringBootTest
@DirtiesContext
class CheckoutTest {
  @RegisterExtension static final LeaseholdCluster cluster = LeaseholdCluster.of(1);

  @DynamicPropertySource
  static void properties(DynamicPropertyRegistry registry) {
    registry.add("leasehold.endpoints", cluster::connectString);
  }

  @Autowired Checkout checkout;
  @Autowired OrderRepository orders;
  @Autowired LeaseClient client;
  @Autowired LeaseLocks locks;
  @MockitoBean Prices prices;

  @Test
  void failsWhileTheOrderIsLocked() throws Exception {
    try (Hold other =
        client.tryHold("order-42", Duration.ZERO, Duration.ofSeconds(10)).orElseThrow()) {
      assertThrows(LockBusyException.class, () -> checkout.addItem(42, "tea"));
    }
  }

  @Test
  void storesNothingWhenTheLockIsLost() {
    long id = orders.save(new Order()).getId();
    when(prices.of("tea"))
        .thenAnswer(
            call -> {
              cluster.expire(client.holder("order-" + id).orElseThrow().leaseId());
              locks
                  .hold("order-" + id)
                  .lost()
                  .join(); // Waits until the client has noticed the loss.
              return 5;
            });

    assertThrows(LeaseLostException.class, () -> checkout.addItem(id, "tea"));
    assertEquals(0, orders.findById(id).orElseThrow().getTotal());
  }
}
