package io.leasehold.spring.boot;

import io.leasehold.client.Hold;
import io.leasehold.client.Holds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;

/**
 * Describes which transactions one call fences with its holds.
 *
 * @param manager null for all managers
 * @param maxIdle null for the TTL
 * @param outcomes receives how the call's transactions end
 */
record FenceRequest(
    List<Hold> holds,
    @Nullable AbstractPlatformTransactionManager manager,
    @Nullable Duration maxIdle,
    TransactionOutcomes outcomes) {

  static List<Hold> list(Holds holds) {
    List<Hold> all = new ArrayList<>();
    holds.forEach(all::add);
    return all;
  }

  boolean appliesTo(AbstractPlatformTransactionManager candidate) {
    return manager == null || manager.equals(candidate);
  }
}
