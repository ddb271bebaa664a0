package io.leasehold.conformance;

import static io.leasehold.conformance.Adapter.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.LeaseClient;
import io.leasehold.conformance.Adapter.Language;
import io.leasehold.harness.LoopbackCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Lets Java, Python and Node move money under two locks at a time, through a leader kill. */
@Timeout(300)
@Tag("tools")
final class TransfersConformanceIT {

  /** UTF-8, UTF-16 and a locale each sort these names in another order. */
  private static final List<String> ACCOUNTS = List.of("a", "B", "ä", "Ａ", "😀");

  private final Map<String, Integer> expected = new ConcurrentHashMap<>();
  private final AtomicInteger begun = new AtomicInteger();

  @TempDir Path home;

  @Test
  void noTransferHangsOrIsLost() {
    transfer(200);
  }

  @Test
  @Tag("long")
  void noneOfAThousandTransfersHangsOrIsLost() {
    transfer(1000);
  }

  private void transfer(int count) {
    List<Language> languages = Language.own();
    try (LoopbackCluster cluster = LoopbackCluster.start(home);
        LeaseClient observer = LeaseClient.connect(cluster.endpoints())) {
      ACCOUNTS.forEach(account -> observer.keys().put(account + ".balance", "0"));
      CyclicBarrier started = new CyclicBarrier(languages.size());
      Parallel.each(
          languages,
          language -> {
            try (Adapter client = new Adapter(language, "teller", cluster.endpoints(), Map.of())) {
              client.await("holder none", "");
              started.await(SOON.toSeconds(), TimeUnit.SECONDS);
              transferUntilDone(client, cluster, count);
            }
          });
      for (String account : ACCOUNTS) {
        assertThat(observer.keys().get(account + ".balance"))
            .contains(expected.get(account).toString());
      }
    }
  }

  private void transferUntilDone(Adapter client, LoopbackCluster cluster, int count) {
    Random random = new Random(client.name.hashCode());
    List<String> accounts = new ArrayList<>(ACCOUNTS);
    for (int amount = begun.incrementAndGet(); amount <= count; amount = begun.incrementAndGet()) {
      if (amount == count / 2) {
        cluster.leader().kill();
      }
      Collections.shuffle(accounts, random);
      client.run("transfer %s %s %d".formatted(accounts.get(0), accounts.get(1), amount));
      expected.merge(accounts.get(0), -amount, Integer::sum);
      expected.merge(accounts.get(1), amount, Integer::sum);
    }
  }
}
