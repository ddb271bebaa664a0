package io.leasehold.bench.clients.wide;

import io.leasehold.client.LeaseClient;
import io.leasehold.spring.boot.LeaseholdAutoConfiguration;
import io.leasehold.spring.boot.Locked;
import io.leasehold.spring.boot.LockedAutoConfiguration;
import java.io.IOException;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** Implements the features with {@link Locked}. The only argument is the member's endpoint. */
public final class SpringFeatures {
  private SpringFeatures() {}

  /** Is a bean whose lock depends on an argument. */
  public static class Orders {
    @Locked(value = "#{#p0}", maxWait = "1m")
    public void update(String name) {}
  }

  public static void main(String[] arguments) throws IOException {
    System.setProperty("leasehold.endpoints", arguments[0]);
    int exitCode;
    try (var context =
        new AnnotationConfigApplicationContext(
            LeaseholdAutoConfiguration.class, LockedAutoConfiguration.class, Orders.class)) {
      Orders orders = context.getBean(Orders.class);
      LeaseClient client = context.getBean(LeaseClient.class);
      exitCode =
          new DriverLoop()
              .serve(
                  (feature, cell) ->
                      cell.locks(feature, orders::update, name -> JavaFeatures.hold(client, name)));
    }
    System.exit(exitCode);
  }
}
