package io.leasehold.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leasehold.client.Hold;
import io.leasehold.client.LeadOptions;
import io.leasehold.client.Leadership;
import io.leasehold.client.LeaseClient;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Does the work of the Java adapter's command {@code lead}, and notes its begin and end in a file.
 */
final class LeaderWork {
  /** "return" or "throw", if the work is to end by itself. */
  final AtomicReference<String> order = new AtomicReference<>();

  final Leadership leadership;
  private final String client;
  private final Path file;

  LeaderWork(LeaseClient client, String election, Duration ttl, Path file) {
    this.client = client.name();
    this.file = file;
    leadership = client.lead(election, LeadOptions.defaults().ttl(ttl), this::work);
  }

  private void work(Hold hold) throws IOException, InterruptedException {
    note("begin", hold);
    try {
      while (order.get() == null) {
        long unused = hold.requireHeld();
        Thread.sleep(20);
      }
      if (order.getAndSet(null).equals("throw")) {
        throw new IOException("the work fails");
      }
    } finally {
      new CompletableFuture<Void>().completeOnTimeout(null, 300, TimeUnit.MILLISECONDS).join();
      note("end", hold);
    }
  }

  private void note(String event, Hold hold) throws IOException {
    // An interrupt would close a channel.
    try (FileOutputStream out = new FileOutputStream(file.toFile(), true)) {
      out.write((event + " " + client + " " + hold.fencingToken() + "\n").getBytes(UTF_8));
    }
  }
}
