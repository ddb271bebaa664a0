package io.leasehold.client.it;

import io.leasehold.client.Hold;
import io.leasehold.client.LeadOptions;
import io.leasehold.client.Leadership;
import io.leasehold.client.LeaseClient;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Campaigns in an election, and gives a test the hold of each term. A term lasts until it is
 * stopped.
 */
public final class Candidate implements AutoCloseable {
  private final BlockingQueue<Hold> terms = new LinkedBlockingQueue<>();
  private final Leadership leadership;

  public Candidate(LeaseClient client, String election, LeadOptions options) {
    leadership =
        client.lead(
            election,
            options,
            hold -> {
              terms.add(hold);
              new CountDownLatch(1).await();
            });
  }

  public Candidate(LeaseClient client, String election, String value, Duration ttl) {
    this(client, election, LeadOptions.defaults().value(value).ttl(ttl));
  }

  /** Waits for the next term that the test has not seen; empty on timeout. */
  public Optional<Hold> nextTerm(Duration most) throws InterruptedException {
    return Optional.ofNullable(terms.poll(most.toMillis(), TimeUnit.MILLISECONDS));
  }

  public boolean isLeader() {
    return leadership.isLeader();
  }

  @Override
  public void close() {
    leadership.close();
  }
}
