package io.leasehold.spring.boot.health3;

import io.leasehold.spring.boot.internal.health.ClusterCheck;
import org.springframework.boot.actuate.health.AbstractHealthIndicator;
import org.springframework.boot.actuate.health.Health;

/** Reports whether the cluster is available to the application. */
final class LeaseholdHealthIndicator extends AbstractHealthIndicator {
  private final ClusterCheck check;

  LeaseholdHealthIndicator(ClusterCheck check) {
    super("no member of the Leasehold cluster serves this application");
    this.check = check;
  }

  @Override
  protected void doHealthCheck(Health.Builder builder) throws Exception {
    builder.up().withDetails(check.run());
  }
}
