package shop;

import io.leasehold.client.*;
import io.leasehold.spring.boot.LeaseLocks;
import org.springframework.boot.*;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Shows a Spring Boot service that takes a lock and campaigns in a leader election. */
@SpringBootApplication
public class Shop {
  public static void main(String[] args) {
    SpringApplication.run(Shop.class, args);
  }

  @Bean
  Leadership leadership(LeaseClient client) {
    return client.lead(
        "shop",
        hold -> {
          System.out.println("leading with token " + hold.requireHeld());
          Thread.sleep(Long.MAX_VALUE); // Your work goes here.
        });
  }

  @Bean
  CommandLineRunner report(LeaseLocks locks) {
    return args ->
        locks.run("report", hold -> System.out.printf("lock, token %d%n", hold.requireHeld()));
  }
}
