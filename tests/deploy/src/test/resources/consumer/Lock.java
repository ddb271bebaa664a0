import io.leasehold.client.LeaseClient;
import io.leasehold.client.Session;
import java.time.Duration;

public class Lock {
  public static void main(String[] args) throws Exception {
    try (LeaseClient client = LeaseClient.fromEnvironment().build();
        Session session = client.openSession(Duration.ofSeconds(30))) {
      long token = session.lock("nightly").runWhileHeld(hold -> hold.fencingToken());
      System.out.println("token " + token);
    }
  }
}
