package io.leasehold.examples;

import io.leasehold.client.LeaseClient;
import io.leasehold.client.ServiceInstance;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/** Registers an instance of the service "web", and follows all its instances. */
public final class RegisteredService {
  public static void main(String[] args) throws InterruptedException {
    String id = UUID.randomUUID().toString();
    String address = args.length > 0 ? args[0] : "10.0.0.7:8080";
    LeaseClient client = LeaseClient.fromEnvironment().build();
    Runtime.getRuntime().addShutdownHook(new Thread(client::close));

    client.registry().register(new ServiceInstance("web", id, address), Duration.ofSeconds(10));
    client.registry().discover("web", RegisteredService::print);
    Thread.sleep(Long.MAX_VALUE); // Your server runs here.
  }

  private static void print(List<ServiceInstance> instances) {
    List<String> addresses = instances.stream().map(ServiceInstance::value).sorted().toList();
    System.out.println("web: " + String.join(" ", addresses));
  }
}
