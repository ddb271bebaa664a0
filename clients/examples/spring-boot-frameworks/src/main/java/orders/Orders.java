package orders;

import io.leasehold.client.LeaseClient;
import io.leasehold.spring.integration.LeaseLeaderInitiator;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.scheduling.annotation.EnableScheduling;

/** Runs a service whose frameworks all take their locks from one cluster. */
@SpringBootApplication
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "10m")
public class Orders {
  public static void main(String[] arguments) {
    SpringApplication.run(Orders.class, arguments);
  }

  @Bean
  LeaseLeaderInitiator leadership(LeaseClient client) {
    return new LeaseLeaderInitiator(client, new DefaultCandidate("orders-1", "poller"));
  }
}
